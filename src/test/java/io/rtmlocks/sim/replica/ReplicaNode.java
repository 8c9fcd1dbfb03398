// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.bus.ShardMessage;
import io.rtmlocks.bus.ShardMessage.ShardEndpoint;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.SnapshotScan;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.shard.log.LoadedTable;
import io.rtmlocks.shard.log.ReplicaTable;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.raft.RaftSettings;
import io.rtmlocks.sim.runtime.LoadFault;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.SimulatedVertx;
import io.rtmlocks.support.time.Slices;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One run of a node that has one shard, or a replica of it, and no gateway. */
final class ReplicaNode implements ShardLog.ShardStateMachine, ReplicaTable.Host, ShardEndpoint {

    static final int SHARD = 0;
    static final RaftSettings RAFT_SETTINGS = new RaftSettings(4, 500, 20, 4_096, 16, 60, 20_000, 2_048, 20);

    private final Observer observer;
    private final SimulatedVertx platform;
    private final ShardLog log;
    private final PlantedFailures failures;
    private final ReplicaTable table;
    private boolean isServing;

    /** Hears what happens on the nodes. */
    interface Observer {
        void onApplied(ReplicaNode node, long index, Moment moment, Command command);

        void count(String what);

        void onStopped(ReplicaNode node, Throwable failure);
    }

    /** @param logFactory opens the log, given this node as its state machine */
    ReplicaNode(
            Observer observer,
            PlantedFailures failures,
            SimulatedVertx platform,
            NodeBus bus,
            Function<ReplicaNode, ShardLog> logFactory) {
        this.observer = observer;
        this.platform = platform;
        this.failures = failures;
        this.table =
                new ReplicaTable(TableLimits.STANDARD, failures.applierOf(process()), process()::monotonicMillis, this);
        process().every(ReplicaTable.POLL_MILLIS, table::poll);
        bus.registerShard(SHARD, platform.asVertx().getOrCreateContext(), this);
        bus.open();
        this.log = logFactory.apply(this);
    }

    SimulatedProcess process() {
        return platform.process();
    }

    /** Whether this run of the node receives the messages for an address. */
    boolean hasAddress(String address) {
        return platform.hasConsumer(address);
    }

    /** Receives a message of another node. */
    void receive(String address, byte[] message) {
        platform.receive(address, message);
    }

    @Override
    public ShardLog log() {
        return log;
    }

    @Override
    public void apply(long index, Moment moment, String gateway, Command command) {
        observer.onApplied(this, index, moment, command);
        failures.onCommitted(index, moment, command);
        table.apply(index, moment, gateway, command);
    }

    @Override
    public void onApplied(Moment moment, String gateway, Command command, List<Effect> effects) {
        if (isServing) {
            failures.onTold(moment, command, effects);
        }
    }

    @Override
    public void onCommandFailed(Command command, Throwable failure) {
        observer.count(
                failure instanceof PlantedFailures.PlantedException ? "failed commands" : PlantedFailures.UNPLANNED);
    }

    @Override
    public void onSettledLeader(int term) {
        isServing = true;
    }

    @Override
    public void onNotLeader() {
        isServing = false;
    }

    @Override
    public void onStopped(Throwable failure) {
        observer.onStopped(this, failure);
    }

    @Override
    public void onLogFailed(Throwable failure) {
        table.stop(failure);
    }

    @Override
    public String release() {
        return process().fault() == LoadFault.REPLAY ? "faulty" : "good";
    }

    @Override
    public boolean lacksEarlierCommand() {
        return table.lacksEarlierCommand();
    }

    @Override
    public boolean isSettled() {
        return table.table().skipped().isSettled();
    }

    @Override
    public boolean hasThrownAt(long index) {
        return table.hasThrownAt(index);
    }

    boolean isStopped() {
        return table.isStopped();
    }

    /** Appends the command if this replica leads. */
    void append(Command command) {
        if (isServing) {
            log.append("", command);
        }
    }

    /** Whether clients would hear from this replica. */
    boolean isServing() {
        return isServing;
    }

    @Override
    public TableLimits limits() {
        return TableLimits.STANDARD.forVersion(version());
    }

    @Override
    public int version() {
        return table.table().version();
    }

    @Override
    public Slices slices() {
        return Slices.on(platform.asVertx());
    }

    Snapshot snapshot() {
        return scan().toSnapshot();
    }

    @Override
    public SnapshotScan scan() {
        return table.scan();
    }

    @Override
    public long forgottenReplies() {
        return table.table().forgottenReplies();
    }

    @Override
    public void install(@Nullable LoadedTable loaded) {
        table.install(loaded);
    }

    @Override
    public void onLeader(int term) {
        observer.count("leaders");
        table.onLeader(term);
    }

    @Override
    public void onFollower() {
        table.onFollower();
    }

    @Override
    public void onCommandsDropped(String gateway) {}

    @Override
    public void onNodeGone() {
        log.onNodeGone();
    }

    @Override
    public void onMessage(ShardMessage message) {
        if (!(message instanceof ReplicaMessage replica)) {
            throw new UnsupportedOperationException("no gateway");
        }
        log.onMessage(replica.bytes());
    }
}
