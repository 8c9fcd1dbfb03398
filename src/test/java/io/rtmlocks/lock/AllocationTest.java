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
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A change of one waiter allocates nothing for the others, and a change of one item creates no object for each of the others. */
class AllocationTest {
    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final GrantTerms SHARED = new GrantTerms(true, 0, false, 0, 0, null, false, null, null);
    private static final int CALLS = 100;
    private static final int MANY = 2_000;

    /** Room for a place in a few arrays. */
    private static final int BYTES_PER_OTHER_MAX = 28;

    private final LockTable table =
            new LockTable(ChangedLimits.of(TableLimits.STANDARD, Map.of("waitersPerLockMax", "10000")));
    private final SplittableRandom random = new SplittableRandom(1);
    private int users;
    private int served;

    @BeforeEach
    void createModeratedLock() {
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
        apply(new Command.SessionOnline("host", 1, "host", "g"));
        request("host", new Request.SetLock(CHANNEL, "l", 0, true, false, 0, 10_000, 0, false, 1));
    }

    @Test
    void moveWaiter() {
        assertSameAmongFewAndMany(() -> {
            int position = 1 + random.nextInt(users - served);
            String userId = "u" + random.nextInt(served, users);
            assertThat(replyTo(new Request.MoveWaiter(CHANNEL, "l", userId, position)))
                    .isEqualTo(new Reply.Moved(CHANNEL, "l", position));
        });
    }

    @Test
    void admitWaiter() {
        assertSameAmongFewAndMany(this::admitNext);
    }

    private void admitNext() {
        assertThat(replyTo(new Request.AdmitWaiter(CHANNEL, "l", "u" + served++)))
                .isInstanceOf(Reply.Admitted.class);
    }

    @Test
    void dropWaiter() {
        assertSameAmongFewAndMany(() -> assertThat(replyTo(new Request.DropWaiter(CHANNEL, "l", "u" + served++, "")))
                .isEqualTo(new Reply.Dropped(CHANNEL, "l", 1)));
    }

    /** The lock has as many owners as waiters. Even an array of either would take four bytes for each. */
    private void assertSameAmongFewAndMany(Runnable call) {
        addOwnersAndWaiters(3 * CALLS);
        long amongFew = bytesPerCall(call);
        addOwnersAndWaiters(MANY);

        assertThat(bytesPerCall(call) - amongFew).isLessThan(MANY);
    }

    private void addOwnersAndWaiters(int count) {
        addWaiters(2 * count);
        IntStream.range(0, count).forEach(_ -> admitNext());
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
