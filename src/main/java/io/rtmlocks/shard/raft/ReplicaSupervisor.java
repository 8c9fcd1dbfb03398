// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.log.TableFetch;
import io.rtmlocks.shard.raft.ReplicaStorage.DiscardReason;
import io.rtmlocks.shard.storage.LogUnavailableException;
import io.rtmlocks.support.time.ShardClock;
import io.rtmlocks.telemetry.Failures;
import io.rtmlocks.telemetry.LogEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the replica of a shard on this node, and decides when its stored state may be deleted: only when a leader has all of it.
 *
 * <pre>
 * state   | input                                                     | next state | the replica's files
 * --------+-----------------------------------------------------------+------------+------------------------------------------------
 * (start) | the stored state is restored, or there is none            | RUNNING    |
 * (start) | the stored state is damaged, or cannot be read or decoded | STOPPED    | are kept; the start is retried with backoff
 * RUNNING | loading the table, or applying or storing an entry, fails | STOPPED    | are kept
 * RUNNING | the group has removed the replica                         | RUNNING    | are deleted; it starts empty, as a new endpoint
 * STOPPED | the group has removed the replica, and has a leader       | RUNNING    | are deleted, as above
 * RUNNING | a leader's message shows that this disk was rolled back   | RUNNING    | are deleted, as above
 * STOPPED | the replica had replayed its log, and no leader appears   | (exit)     | are kept; the node's next process loads them
 * </pre>
 *
 * <p>A stopped replica sends and answers nothing. Its node tells the other nodes so. If the shard still has a leader, that leader removes
 * the replica from the group. If a majority of the replicas has stopped, there is no leader, so no files are deleted. Their nodes then exit
 * one after another, to be restarted, until the shard works again. A node does not exit if its replica stopped while replaying the stored
 * log, because a restart would fail in the same way. Confined to the shard's context.
 *
 * <p>While a replica is damaged, the node's folder grows, because no segment of the log is deleted. A node that cannot read a segment of
 * its log exits with status 1.
 */
final class ReplicaSupervisor implements ShardLog, ReplicatedLog.Host {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSupervisor.class);

    /** How long a stopped replica waits for a leader before its node exits, counted in calls of {@link #onPlan} (two per second). */
    private static final int PLANS_UNTIL_EXIT = 20;

    /** Staggers the exits of a group's nodes by this many calls of {@link #onPlan}, so that their other shards keep a majority. */
    private static final int PLANS_BETWEEN_EXITS = 60;

    /** The backoff between replacements of a replica that keeps stopping doubles at most this many times. */
    private static final int REPLACEMENT_DOUBLINGS_MAX = 3;

    private static final long RETRY_MILLIS_MIN = 50;
    private static final long RETRY_MILLIS_MAX = 30_000;
    private static final int PLANS_PER_REMINDER = 10;

    private final ReplicatedLogFactory factory;
    private final int shard;
    private final List<ReplicaEndpoint> initialMembers;
    private final RaftPorts ports;
    private final ShardStateMachine stateMachine;
    private final @Nullable ReplicaStorage storage;
    private final TableTransfer tableTransfer;
    private final ReplicaTransport transport;

    /** Null while the replica is stopped. */
    private @Nullable ReplicatedLog log;

    private boolean wasVoter;
    private boolean isClosed;

    /** Whether the replica has taken the place of a stopped one, and is still expected to become a voter. */
    private boolean isRepairing;

    private int restarts;
    private int failures;
    private long droppedMessages;
    private RemovalDetector removal = new RemovalDetector();
    private ReplicaGroup groupWhenStopped = ReplicaGroup.NONE;
    private boolean hasReplayed;
    private int plansWithoutLeader;
    private long unneededPlans;

    ReplicaSupervisor(
            ReplicatedLogFactory factory,
            int shard,
            RaftPorts.ShardExecutor executor,
            ShardClock clock,
            ShardStateMachine stateMachine) {
        this.factory = factory;
        this.shard = shard;
        this.initialMembers = ReplicaEndpoint.listOf(factory.initialMembers().apply(shard));
        this.storage = factory.storages().apply(shard);
        if (storage != null) {
            storage.attach(executor::execute, factory.bootstrap());
            restarts = storage.restarts();
        }
        this.transport = new ReplicaTransport(factory, shard, storage, restarts);
        this.ports = new RaftPorts(
                executor,
                transport,
                clock,
                factory.clocks()::monotonicMillis,
                factory.clocks().random(),
                factory.roundsByThread()
                        .computeIfAbsent(
                                Thread.currentThread(), _ -> new ReplicationRounds(factory.clocks()::monotonicMillis)));
        this.stateMachine = stateMachine;
        this.tableTransfer =
                new TableTransfer(ports, stateMachine, factory.settings().snapshotChunkBytes());
    }

    @Override
    public void start() {
        start(RETRY_MILLIS_MIN);
    }

    private void start(long retryMillis) {
        ReplicaEndpoint self = transport.self();
        try {
            log = new ReplicatedLog(
                    shard, self, initialMembers, factory.settings(), ports, storage, stateMachine, this);
        } catch (RuntimeException | Error e) {
            // Expected: the stored state may be unreadable. onLogFailed reports it.
            wasVoter = storage != null && storage.isVoter();
            stateMachine.onLogFailed(e);
            ports.executor().schedule(retryMillis, () -> {
                if (!isClosed && self.equals(transport.self())) {
                    start(Math.min(RETRY_MILLIS_MAX, 2 * retryMillis));
                }
            });
            return;
        }
        stateMachine.install(null);
        passEndpointsOn();
        log.start();
    }

    @Override
    public void stop() {
        isClosed = true;
        stopLog();
    }

    private void stopLog() {
        if (log != null) {
            log.stop();
        }
    }

    @Override
    public void endTerm() {
        if (log != null) {
            log.endTerm(() ->
                    transferLeadershipTo(group().voters().stream().sorted().toList()));
        }
    }

    @Override
    public void halt(Throwable failure) {
        if (log != null) {
            log.halt(failure);
        }
    }

    @Override
    public void onFailed(Throwable failure) {
        wasVoter = isVoter();
        groupWhenStopped = isMember() ? group() : ReplicaGroup.NONE;
        log = null;
        stateMachine.onLogFailed(failure);
    }

    @Override
    public void onRemoved() {
        restartLater(DiscardReason.REMOVED);
    }

    @Override
    public void onOutdated() {
        restartLater(DiscardReason.OUTDATED);
    }

    private void restartLater(DiscardReason reason) {
        ReplicaEndpoint ended = transport.self();
        ports.executor().execute(() -> restart(reason, ended));
    }

    /** Deletes the replica's state and starts it as a new endpoint, unless {@code ended} has already been replaced. */
    private void restart(DiscardReason reason, ReplicaEndpoint ended) {
        if (isClosed || transport.self().isLaterThan(ended)) {
            return;
        }
        if (log == null || reason == DiscardReason.OUTDATED) {
            failures++;
            isRepairing = true;
            LogEvent event = reason == DiscardReason.OUTDATED ? LogEvent.REPLICA_OUTDATED : LogEvent.REPLICA_RESTARTED;
            event.log(LOG, "shard", shard);
        }
        removal = new RemovalDetector();
        groupWhenStopped = ReplicaGroup.NONE;
        hasReplayed = false;
        stopLog();
        stateMachine.onFollower();
        try {
            if (storage != null) {
                storage.discard(reason, ended.restarts());
            }
        } catch (LogUnavailableException e) {
            onFailed(e);
            return;
        }
        log = null;
        restarts = storage == null ? ended.restarts() + 1 : storage.restarts();
        unneededPlans = 0;
        transport.onRestart(restarts);
        start();
    }

    @Override
    public AppendResult append(String gateway, Command command) {
        return log == null ? AppendResult.NOT_LEADER : log.append(gateway, command);
    }

    @Override
    public AppendResult read(String gateway, Command command) {
        return log == null ? AppendResult.NOT_LEADER : log.read(gateway, command);
    }

    @Override
    public int room() {
        return log == null ? 0 : log.room();
    }

    @Override
    public boolean isFull() {
        return storage != null && storage.isFull();
    }

    @Override
    public boolean isLeader() {
        return log != null && log.isLeader();
    }

    @Override
    public boolean isCatchingUp() {
        return log == null || log.isCatchingUp() || isRepairing;
    }

    @Override
    public boolean wasAppliedBeforeStart(long commandIndex) {
        return log != null && log.mark().covers(commandIndex);
    }

    @Override
    public void onSettled() {
        hasReplayed |= log != null && log.hasReplayed();
        if (log != null && storage != null && storage.takesCommands()) {
            log.mark().advance();
        }
        if (log != null) {
            log.onSettled();
        }
    }

    /** Whether this replica votes, or did when it stopped. */
    @Override
    public boolean isVoter() {
        return log == null ? wasVoter : log.membership().isVoter();
    }

    @Override
    public String bootstrapId() {
        return factory.bootstrapId();
    }

    @Override
    public LogStatus status() {
        List<Long> lags = log == null ? List.of() : log.followerLags();
        long lagEntriesMax = lags.stream().reduce(0L, Math::max);
        int pendingCommands = log == null ? 0 : log.pendingCommands();
        return new LogStatus(pendingCommands, lags.size(), lagEntriesMax, restarts, failures, droppedMessages);
    }

    @Override
    public TableFetch fetchTable(long indexMin, long unsettledIndex) {
        return tableTransfer.fetch(
                indexMin,
                unsettledIndex,
                () -> log == null ? List.of() : log.peers(),
                peer -> log != null && log.membership().voters().contains(peer));
    }

    @Override
    public void onMessage(byte[] message) {
        ReplicaEnvelope envelope = ReplicaEnvelope.decode(message);
        if (envelope == null || !envelope.bootstrapId().equals(bootstrapId())) {
            droppedMessages++;
            return;
        }
        if (transport.onMessageFrom(envelope.sender())) {
            passEndpointsOn();
        }
        if (envelope.isRemovalNotice() && envelope.receiver().equals(transport.self())) {
            restart(DiscardReason.REMOVED, transport.self());
        } else if (!envelope.isEndpointAnnouncement() && RaftMessageCodec.isFromLeader(envelope.content())) {
            onMessageFromLeader(envelope.receiver());
        }
        if (log == null || !envelope.receiver().equals(transport.self()) || envelope.isEndpointAnnouncement()) {
            return;
        }
        byte[] content = envelope.content();
        if (!(TableTransfer.isMessage(content)
                ? tableTransfer.onMessage(envelope.sender(), content)
                : log.onMessage(content))) {
            droppedMessages++;
        }
    }

    /**
     * Checks which endpoint a leader has addressed. An endpoint is announced only once it is durable, so if the leader knows a later
     * endpoint than the current one, this node's disk must have been rolled back.
     */
    private void onMessageFromLeader(ReplicaEndpoint receiver) {
        if (receiver.equals(transport.self())) {
            removal.onMessageFromLeader();
        } else if (receiver.isLaterThan(transport.self())) {
            restart(DiscardReason.OUTDATED, receiver);
        }
    }

    @Override
    public void onNodeGone() {
        if (log != null) {
            log.onNodeGone();
        }
    }

    private void passEndpointsOn() {
        if (log != null) {
            log.membership().updateEndpoints(transport.endpointsByNode());
        }
    }

    @Override
    public void onMembershipChange(Map<String, String> incarnations) {
        transport.onMembershipChange(incarnations);
        passEndpointsOn();
    }

    @Override
    public void onPlan(ReplicaGroup latest, Set<String> nextNodes, boolean hasLeader) {
        if (storage != null) {
            storage.saveGroup(latest);
        }
        boolean isBehind = latest.index() > (log == null ? groupWhenStopped : group()).index();
        if (log != null) {
            log.membership().plan(latest, nextNodes);
            if (log.isLeader() && !log.membership().members().containsAll(initialMembers)) {
                notifyReplacedMembers(log.membership().members());
            }
            if (restarts > 0 && (isBehind || !isVoter())) {
                announceEndpoint(latest.nodes(), nextNodes);
            }
            isRepairing &= !isVoter() && unneededPlans < PLANS_PER_REMINDER;
        }
        boolean isLeftOut = hasLeader
                && isBehind
                && (log == null || isMember())
                && !latest.nodes().contains(factory.node());
        if (removal.onPlan(isLeftOut, log == null ? Math.min(failures, REPLACEMENT_DOUBLINGS_MAX) : 0)) {
            restart(DiscardReason.REMOVED, transport.self());
        }
        exitIfNeeded(latest, hasLeader);
    }

    @Override
    public void setMayServeAlone(boolean mayServe) {
        if (log != null && storage != null) {
            log.setMayServeAlone(mayServe);
        }
    }

    /**
     * Sends a removal notice to each initial member whose node has since joined with another disk. If that node returns with its old disk,
     * the replica cannot infer its removal, because the group still names the node. Other endpoints learn of their removal when they are
     * added again, but MicroRaft never adds an initial member again.
     */
    private void notifyReplacedMembers(List<ReplicaEndpoint> members) {
        for (ReplicaEndpoint initial : initialMembers) {
            List<String> disks = members.stream()
                    .filter(each -> each.node().equals(initial.node()))
                    .map(ReplicaEndpoint::nodeIncarnation)
                    .toList();
            if (!disks.isEmpty() && !disks.contains(initial.nodeIncarnation())) {
                transport.send(initial, ReplicaEnvelope.REMOVAL_NOTICE);
            }
        }
    }

    /**
     * Ends the process if the replica has stopped and the shard stays without a leader. Only a leader could replace the replica, and only a
     * new process reads its files again.
     */
    private void exitIfNeeded(ReplicaGroup latest, boolean hasLeader) {
        plansWithoutLeader = log == null && !hasLeader ? plansWithoutLeader + 1 : 0;
        int rank = Math.max(0, latest.voters().indexOf(factory.node()));
        if (storage != null && hasReplayed && plansWithoutLeader >= PLANS_UNTIL_EXIT + rank * PLANS_BETWEEN_EXITS) {
            hasReplayed = false;
            Failures.endProcess(
                    "the replica of shard " + shard + " has stopped, and the shard has no leader without it", null);
        }
    }

    @Override
    public boolean isMember() {
        return log != null && log.membership().members().contains(transport.self());
    }

    @Override
    public ReplicaGroup group() {
        return log == null ? ReplicaGroup.NONE : log.membership().group();
    }

    @Override
    public List<String> laggingVoters() {
        return log == null ? List.of() : log.membership().laggingVoters();
    }

    ReplicaGroup effectiveGroup() {
        return log == null ? ReplicaGroup.NONE : log.membership().effectiveGroup();
    }

    /**
     * Announces the replica's new endpoint to all nodes, because it may not know which of them leads and has to add it. If this node is
     * neither a member nor planned as one, the announcement is sent less often, and only to the group's members.
     */
    private void announceEndpoint(Set<String> groupNodes, Set<String> nextNodes) {
        boolean isNeeded = groupNodes.contains(factory.node()) || nextNodes.contains(factory.node());
        if (isNeeded || unneededPlans++ % PLANS_PER_REMINDER == 0) {
            transport.announceTo(node -> isNeeded || groupNodes.contains(node));
        }
    }

    @Override
    public boolean transferLeadershipTo(List<String> nodes) {
        ReplicatedLog running = log;
        if (running == null) {
            return false;
        }
        List<ReplicaEndpoint> voters = running.membership().voters();
        Optional<ReplicaEndpoint> target = nodes.stream()
                .map(transport.endpointsByNode()::get)
                .filter(each -> each != null
                        && !each.equals(transport.self())
                        && voters.contains(each)
                        && running.isResponding(each))
                .findFirst();
        target.ifPresent(running::transferLeadership);
        return target.isPresent();
    }
}
