// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A table of the present format, with short ways to add things to it. */
public final class TableFiller {

    public final LockTable table = new LockTable(TableLimits.STANDARD);

    private long nowMillis;
    private long lastRequestId;

    public TableFiller() {
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
    }

    public static ChannelKey channel(String name) {
        return new ChannelKey(ChannelType.MESSAGE, name);
    }

    public List<Effect> apply(Command command) {
        return table.apply(table.lastIndex() + 1, new Moment(1_800_000_000_000L + nowMillis, nowMillis), command);
    }

    public void advance(long millis) {
        long endMillis = nowMillis + millis;
        while (table.nextTickMillis() <= endMillis) {
            nowMillis = Math.max(nowMillis, table.nextTickMillis());
            apply(new Command.Tick());
        }
        nowMillis = endMillis;
    }

    public void online(String sessionId, String userId) {
        apply(new Command.SessionOnline(sessionId, 1, userId, "node-1.5a0c1d52-7a4e-4c0b-9d55-3c1f6f1f0b7e"));
    }

    /** @return why the request was rejected; null if it succeeded or waits */
    public Rejection.@Nullable Cause send(String sessionId, Request request) {
        for (Effect effect : apply(new Command.ClientRequest(new Caller(sessionId, 1, ++lastRequestId), request))) {
            if (effect instanceof Effect.Replied replied
                    && replied.stampedReply().reply() instanceof Reply.Rejected rejected) {
                return rejected.rejection().detail() == null
                        ? null
                        : rejected.rejection().detail().cause();
            }
        }
        return null;
    }

    /** Sends a request as the HTTP API does, with a key. */
    public Reply call(String userId, String key, Request request) {
        Call call = new Call(userId, "g", Call.WITH_KEY_MILLIS, 0);
        return apply(new Command.ClientRequest(new Caller(key, 1, Long.MAX_VALUE), request, call)).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> ((Effect.Replied) effect).stampedReply().reply())
                .findFirst()
                .orElseThrow();
    }

    public static Request setLock(String channel, String lockName) {
        return new Request.SetLock(channel(channel), lockName, 0, false, false, 0, 0, 0, false, 0);
    }

    public static Request write(String channel, int keys, String value) {
        List<Metadata.Change> items = IntStream.range(0, keys)
                .mapToObj(i -> new Metadata.Change("field-" + i, value, Metadata.ANY_REVISION))
                .toList();
        return new Request.WriteMetadata(
                channel(channel),
                Operation.SET_METADATA,
                items,
                Metadata.ANY_REVISION,
                new Request.LockGuard("", 0, false, ""));
    }

    /** Creates what does not exist, and waits for what is busy. */
    public static Request acquire(String channel, List<String> lockNames, GrantTerms terms, long maxHolders) {
        return new Request.AcquireLock(
                channel(channel),
                lockNames.get(0),
                lockNames.size() == 1 ? List.of() : lockNames,
                terms,
                new Request.WaitTerms(true, 3_600_000, true),
                new Request.NewLock(true, 0, maxHolders),
                null);
    }
}
