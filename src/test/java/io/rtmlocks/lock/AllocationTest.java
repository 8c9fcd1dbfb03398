// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A change of one waiter or item creates no object for each of the others. */
class AllocationTest {
    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final GrantTerms SHARED = new GrantTerms(true, 0, false, 0, 0, null, false, null, null);
    private static final int CALLS = 100;

    /** Room for a place in a few arrays. */
    private static final int BYTES_PER_OTHER_MAX = 28;

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final SplittableRandom random = new SplittableRandom(1);
    private int users;
    private int admitted;

    @BeforeEach
    void createModeratedLock() {
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
        apply(new Command.SessionOnline("host", 1, "host", "g"));
        request("host", new Request.SetLock(CHANNEL, "l", 0, true, false, 0, 0, 0, false, 1));
    }

    @Test
    void moveWaiter() {
        Runnable move = () -> {
            int position = 1 + random.nextInt(users);
            assertThat(replyTo(new Request.MoveWaiter(CHANNEL, "l", "u" + random.nextInt(users), position)))
                    .isEqualTo(new Reply.Moved(CHANNEL, "l", position));
        };
        addWaiters(100);
        long amongFew = bytesPerCall(move);
        addWaiters(900);

        assertThat((bytesPerCall(move) - amongFew) / 900).isLessThan(BYTES_PER_OTHER_MAX);
    }

    @Test
    void admitWaiter() {
        request("host", new Request.SetLock(CHANNEL, "l", 0, false, true, 0, 1_000, 0, false, 1));
        Runnable admit = () -> assertThat(replyTo(new Request.AdmitWaiter(CHANNEL, "l", "u" + admitted++)))
                .isInstanceOf(Reply.Admitted.class);
        addWaiters(2 * CALLS);
        long amongFew = bytesPerCall(admit);
        addWaiters(900);

        assertThat((bytesPerCall(admit) - amongFew) / 900).isLessThan(BYTES_PER_OTHER_MAX);
    }

    @Test
    void writeOfAnExistingKey() {
        IntStream.range(0, 50).forEach(this::write);
        long amongFew = bytesPerCall(() -> write(random.nextInt(50)));
        IntStream.range(50, 500).forEach(this::write);

        assertThat((bytesPerCall(() -> write(random.nextInt(500))) - amongFew) / 450)
                .isLessThan(BYTES_PER_OTHER_MAX);
    }

    private void write(int key) {
        List<Metadata.Change> item = List.of(new Metadata.Change("k" + key, "v", Metadata.ANY_REVISION));
        Request.LockGuard none = new Request.LockGuard("", 0, false, "");
        assertThat(replyTo(
                        new Request.WriteMetadata(CHANNEL, Operation.SET_METADATA, item, Metadata.ANY_REVISION, none)))
                .isInstanceOf(Reply.MetadataWritten.class);
    }

    private void addWaiters(int count) {
        Request.WaitTerms waits = new Request.WaitTerms(true, 0, false);
        Request acquire =
                new Request.AcquireLock(CHANNEL, "l", List.of(), SHARED, waits, new Request.NewLock(false, 0, 0), null);
        for (int i = 0; i < count; i++, users++) {
            apply(new Command.SessionOnline("s" + users, 1, "u" + users, "g"));
            request("s" + users, acquire);
        }
    }

    /** The first calls are left out, because they load classes. */
    private static long bytesPerCall(Runnable call) {
        IntStream.range(0, CALLS).forEach(_ -> call.run());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long bytesBefore = threads.getCurrentThreadAllocatedBytes();
        IntStream.range(0, CALLS).forEach(_ -> call.run());
        return (threads.getCurrentThreadAllocatedBytes() - bytesBefore) / CALLS;
    }

    private Reply replyTo(Request ofHost) {
        return request("host", ofHost).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> ((Effect.Replied) effect).stampedReply().reply())
                .toList()
                .getLast();
    }

    private List<Effect> request(String sessionId, Request request) {
        return apply(new Command.ClientRequest(new Caller(sessionId, 1, table.lastIndex()), request));
    }

    private List<Effect> apply(Command command) {
        return table.apply(table.lastIndex() + 1, new Moment(1_000, 1_000), command);
    }
}
