// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.Requests;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.TableLimits;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** The lock machine alone: a pair of acquire and release on a lock that is there, and one that hands a lock on. */
@State(Scope.Thread)
public class LockTableBenchmark {
    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "room-17");
    private static final long PAIRS_PER_MILLI = 100;

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private long index;
    private long request;
    private int holder;

    public LockTableBenchmark() {
        for (int session = 0; session < 2; session++) {
            apply(new Command.SessionOnline("s" + session, 1, "u" + session, "gateway"));
        }
        apply(acquire(0, "handed"));
    }

    @Benchmark
    public List<Effect> pair() {
        apply(acquire(0, "own"));
        return apply(release(0, "own"));
    }

    /** One waits, the other releases. */
    @Benchmark
    public List<Effect> handOff() {
        apply(acquire(1 - holder, "handed"));
        List<Effect> effects = apply(release(holder, "handed"));
        holder = 1 - holder;
        return effects;
    }

    private Command acquire(int session, String lock) {
        return new Command.ClientRequest(caller(session), Requests.acquire(CHANNEL, lock, true, 0));
    }

    private Command release(int session, String lock) {
        return new Command.ClientRequest(caller(session), Requests.release(CHANNEL, lock));
    }

    private Caller caller(int session) {
        return new Caller("s" + session, 1, ++request);
    }

    private List<Effect> apply(Command command) {
        long millis = ++index / PAIRS_PER_MILLI;
        return table.apply(index, new Moment(1_700_000_000_000L + millis, millis), command);
    }
}
