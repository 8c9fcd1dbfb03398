// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.bus.BlockList;
import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.bus.EffectBatch;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.bus.ShardMessage;
import io.rtmlocks.bus.ShardMessage.ShardEndpoint;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.OperatorView;
import io.rtmlocks.lock.SnapshotScan;
import io.rtmlocks.lock.journal.Journal;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Search;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.shard.log.LoadedTable;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.ReplicaTable;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.webhook.Webhooks;
import io.rtmlocks.support.time.AlignedTimers;
import io.rtmlocks.support.time.ShardClock;
import io.rtmlocks.support.time.Slices;
import io.rtmlocks.telemetry.Failures;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.LogThrottle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts one replica of a shard on a Vert.x context, and applies the commands that the log commits to its {@link ReplicaTable}. While the
 * replica leads, a {@link ShardLeader} serves the gateways.
 *
 * <p>All its state belongs to its context. Other contexts use {@link #call}.
 */
public final class ShardVerticle extends VerticleBase implements ShardLog.ShardStateMachine, ShardEndpoint {

    private static final Logger LOG = LoggerFactory.getLogger(ShardVerticle.class);

    /**
     * Each refresh also reads the {@link ShardClock}, which must happen often for the clock to tell an idle shard from a paused process.
     */
    private static final long REFRESH_MILLIS = ReplicaTable.POLL_MILLIS;

    private static final long LEADER_SWEEP_MILLIS = 1_000;

    private final int shard;
    private final TableLimits limits;
    private final NodeBus bus;
    private final ShardClock clock;
    private final ShardLog.Factory logFactory;
    private final ShardMeters meters;
    private final Webhooks webhooks;
    private final LockHistory history;
    private final ReplicaTable replicaTable;
    private final LogThrottle failureThrottle;
    private final UsageReporter usage;
    private ShardLog log;
    private int restartsAtStart;
    private @Nullable ShardLeader leader;
    private volatile ReplicaStatus replica = ReplicaStatus.NONE;
    private List<AlignedTimers.PeriodicTask> periodicTasks = List.of();

    /** @param limits this node's limits, which apply on every replica while this replica leads */
    @SuppressWarnings("NullAway.Init")
    public ShardVerticle(
            int shard,
            TableLimits limits,
            ShardClock clock,
            NodeBus bus,
            ShardLog.Factory logFactory,
            ShardMeters meters,
            Webhooks webhooks) {
        this.shard = shard;
        this.limits = limits;
        this.bus = bus;
        this.clock = clock;
        this.logFactory = logFactory;
        this.meters = meters;
        this.webhooks = webhooks;
        this.replicaTable = new ReplicaTable(limits, LockTable::apply, clock::millis, new TableHost());
        this.failureThrottle = new LogThrottle(meters.nanos());
        this.history = new LockHistory(bus.shared().stateBudget()::historyBytesPerShard);
        this.usage = new UsageReporter(shard, bus.shared().stateBudget());
    }

    @Override
    public Future<?> start() {
        log = logFactory.open(shard, vertx, context, clock, this);
        restartsAtStart = log.status().restarts();
        bus.registerShard(shard, context, this);
        AlignedTimers timers = new AlignedTimers(vertx, clock::nanos);
        periodicTasks = List.of(
                timers.schedulePeriodic(REFRESH_MILLIS, this::refresh),
                timers.schedulePeriodic(LEADER_SWEEP_MILLIS, this::sweep));
        log.start();
        usage.report(table(), log.isMember());
        return Future.succeededFuture();
    }

    private void refresh() {
        clock.millis();
        updateStatus();
        replicaTable.poll();
        usage.report(table(), log.isMember());
        withLeader(ShardLeader::announceToNewNodes);
    }

    private void updateStatus() {
        ReplicaStatus current = new ReplicaStatus(
                log.bootstrapId(),
                log.isVoter(),
                replicaTable.isStopped(),
                log.status().restarts() > restartsAtStart,
                leadingTerm(),
                log.group(),
                log.laggingVoters());
        if (!current.equals(replica)) {
            replica = current;
            bus.onReplicaChange();
        }
    }

    private LockTable table() {
        return replicaTable.table();
    }

    private void sweep() {
        withLeader(ShardLeader::sweep);
    }

    /** Calls the leader, if this replica leads. A failure ends its term. */
    private void withLeader(Consumer<ShardLeader> call) {
        ShardLeader present = leader;
        if (present != null) {
            replicaTable.runInTerm(() -> call.accept(present));
        }
    }

    @Override
    public Future<?> stop() {
        periodicTasks.forEach(AlignedTimers.PeriodicTask::cancel);
        log.stop();
        if (leader != null) {
            leader.close();
        }
        usage.report(table(), false);
        return Future.succeededFuture();
    }

    // Messages of gateways and replicas

    @Override
    public void onMessage(ShardMessage message) {
        switch (message) {
            case CommandBatch batch when leader == null -> bus.send(batch.gateway(), batch.refused());
            case CommandBatch batch -> withLeader(present -> present.onCommands(batch));
            case CommandBatch.NoSubscribers notice -> withLeader(present -> present.onNoSubscribers(notice));
            case EffectBatch.LockLostAck ack -> withLeader(present -> present.onLockLostAck(ack));
            case BlockList.Wanted wanted -> withLeader(present -> present.sendBlocks(wanted.gateway()));
            case ReplicaMessage replica -> log.onMessage(replica.bytes());
        }
    }

    @Override
    public void onNodeGone() {
        log.onNodeGone();
    }

    // The state machine of the log

    @Override
    public void apply(long index, Moment moment, String gateway, Command command) {
        replicaTable.apply(index, moment, gateway, command);
    }

    @Override
    public void read(Moment moment, String gateway, Command command) {
        withLeader(present -> present.read(moment, gateway, command));
    }

    /**
     * In a cluster, returns the stricter of this node's limits and the table's current ones, which may come from a node with stricter
     * settings. See {@link SettingsKeeper}.
     */
    @Override
    public TableLimits limits() {
        return (bus.liveNodes().isSingleNode() ? limits : TableLimits.strictest(limits, table().limits()))
                .forVersion(version());
    }

    @Override
    public int version() {
        return table().version();
    }

    @Override
    public SnapshotScan scan() {
        return replicaTable.scan();
    }

    @Override
    public long forgottenReplies() {
        return table().forgottenReplies();
    }

    @Override
    public boolean lacksEarlierCommand() {
        return replicaTable.lacksEarlierCommand();
    }

    @Override
    public boolean isSettled() {
        return table().skipped().isSettled();
    }

    @Override
    public boolean hasThrownAt(long index) {
        return replicaTable.hasThrownAt(index);
    }

    @Override
    public void onLogFailed(Throwable failure) {
        replicaTable.stop(failure);
    }

    @Override
    public void install(@Nullable LoadedTable loaded) {
        history.clear();
        replicaTable.install(loaded);
    }

    @Override
    public void onLeader(int term) {
        replicaTable.onLeader(term);
    }

    @Override
    public void onFollower() {
        replicaTable.onFollower();
    }

    @Override
    public void onCommandsDropped(String gateway) {
        withLeader(present -> present.onCommandsDropped(gateway));
    }

    private final class TableHost implements ReplicaTable.Host {
        @Override
        public ShardLog log() {
            return log;
        }

        @Override
        public Slices slices() {
            return Slices.on(vertx);
        }

        @Override
        public void onApplied(Moment moment, String gateway, Command command, List<Effect> effects) {
            history.addPublished(effects);
            usage.onApplied(table());
            if (log.isLeader()) {
                meters.count(moment, effects);
            }
            if (leader != null) {
                leader.onApplied(gateway, command, effects);
            }
        }

        /** Logs only the request's operation and channel, because its other fields may be private. */
        @Override
        public void onCommandFailed(Command command, Throwable failure) {
            meters.onCommandFailed();
            Request request = command instanceof Command.ClientRequest client ? client.request() : null;
            String name = (request == null ? command.getClass() : request.getClass()).getSimpleName();
            if (failureThrottle.shouldLog(name + failure.getClass())) {
                String channel = request == null ? "" : request.channel().name();
                LogEvent.COMMAND_FAILED.log(LOG, "shard", shard, "command", name, "channel", channel, failure);
            }
        }

        @Override
        public void onSettledLeader(int term) {
            meters.onLeadershipGained();
            bus.shared().onNewLeader();
            leader = new ShardLeader(
                    shard, term, table(), history, log, bus, clock, webhooks, context, replicaTable::runInTerm);
            leader.start();
        }

        @Override
        public void onNotLeader() {
            ShardLeader former = leader;
            if (former != null) {
                leader = null;
                meters.onLeadershipLost();
                former.close();
            }
        }

        @Override
        public void onStopped(Throwable failure) {
            Failures.endProcessIfError(failure);
            LogEvent.REPLICA_FAILED.log(LOG, "shard", shard, failure);
        }
    }

    // Calls of the node and of operators

    /** Calls the shard on its context. The methods below may be called only there, except for {@link #shard} and {@link #replica}. */
    public <T> Future<T> call(Function<ShardVerticle, T> function) {
        Promise<T> result = Promise.promise();
        context.runOnContext(_ -> Future.succeededFuture(this).map(function).onComplete(result));
        return result.future().onFailure(Failures::endProcessIfError);
    }

    public int shard() {
        return shard;
    }

    public ShardLog log() {
        return log;
    }

    /** Whether the replica was a voting member of its Raft group at the last refresh. */
    public boolean isVoter() {
        return replica.isVoter();
    }

    /** Whether the replica is a member of the shard's Raft group. If not, it stays empty until a leader adds it. */
    public boolean isMember() {
        return log.isMember();
    }

    /** The replica's status at the last refresh. */
    public ReplicaStatus replica() {
        return replica;
    }

    public ShardCounts counts() {
        return leader == null
                ? new ShardCounts(log.isMember(), false, LockTable.Counts.NONE, Journal.Counts.NONE, 0, 0, log.status())
                : new ShardCounts(
                        true,
                        true,
                        table().counts(),
                        table().journal().counts(clock.now().utcMillis()),
                        table().callRecords().bytes(),
                        leader.queuedCommandCount(),
                        log.status());
    }

    /** @return the term in which this node leads the shard, 0 if it does not */
    public int leadingTerm() {
        return leader == null ? 0 : leader.term();
    }

    /** @return the index of the last applied command */
    public long lastIndex() {
        return table().lastIndex();
    }

    /** The table as an operator sees it. Only that of the leader is up to date. */
    public OperatorView view() {
        return new OperatorView(table());
    }

    /** Runs a search from {@link #view} to its end, in short slices so that it does not block the event loop. */
    public Future<List<Described>> search(Search listing) {
        Promise<List<Described>> entries = Promise.promise();
        Slices.on(vertx).run(listing::searchSlice, () -> entries.complete(listing.entries()));
        return entries.future();
    }

    /** @return null unless this node leads the shard */
    public @Nullable LeaderWebhooks webhooks() {
        return leader == null ? null : leader.webhooks();
    }

    public LockHistory history() {
        return history;
    }

    /** @return the current time on the clock that measures the table's deadlines */
    public long nowMillis() {
        return clock.millis();
    }

    /**
     * Executes a request as the operator.
     *
     * @param sessionId an unused id
     * @return the reply that a client would get; fails if this node is not the shard's leader, or loses leadership before the reply
     */
    public Future<Reply> executeAsOperator(String sessionId, Request request) {
        return leader == null
                ? Future.failedFuture("the leader has just changed and the action had no effect: try again")
                : leader.execute(sessionId, request);
    }
}
