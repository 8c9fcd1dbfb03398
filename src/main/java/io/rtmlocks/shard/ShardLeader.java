// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.bus.EffectBatch;
import io.rtmlocks.bus.LeaderAnnouncement;
import io.rtmlocks.bus.LiveNodes;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.lock.ExpirySweep;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.webhook.WebhookDelivery;
import io.rtmlocks.shard.webhook.Webhooks;
import io.rtmlocks.support.time.ShardClock;
import io.rtmlocks.support.time.Slices;
import io.rtmlocks.telemetry.FailureScope;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader of a shard for one term. It accepts commands from gateways, appends them to the log, and sends their effects back.
 *
 * <p>A new leader knows nothing about the gateways. It announces itself to all nodes, and each gateway then sends it its sessions, pending
 * requests and subscriptions. Confined to the shard's context.
 */
final class ShardLeader {

    /** The gateway address for commands that come from the leader itself or from an operator. */
    static final String NO_GATEWAY = "";

    private static final int COMMANDS_PER_TURN_MAX = 1_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final int shard;
    private final int term;
    private final LockTable table;
    private final ShardLog log;
    private final NodeBus bus;
    private final ShardClock clock;
    private final Context context;
    private final Executor termScope;
    private final GatewayStreams gatewayStreams;
    private final OperatorCommands operatorCommands = new OperatorCommands();
    private final CommandQueue queue;
    private final LostGateways lostGateways;
    private final WaitRights waitRights;
    private final QuotaKeeper quota;
    private final EffectRouter effectRouter;
    private final BlockPublisher blockPublisher;
    private final EarliestTimer timer;
    private final SettingsKeeper settings;
    private final PauseReporter pause;
    private final ExpirySweep expiry;
    private final LeaderWebhooks webhooks;
    private boolean isAppending;
    private boolean isFlushScheduled;
    private boolean isTickPending;
    private boolean isClosed;

    /** The nodes that have answered an announcement of this leader. */
    private final Set<String> answeredNodes = new HashSet<>();

    private long indexAtLastSweep;
    private long chargedSubscriptionBytes;

    /**
     * @param termScope runs a task immediately, and ends the leader's term if the task throws. The caller must run its own calls to this
     *     leader in the same executor
     */
    ShardLeader(
            int shard,
            int term,
            LockTable table,
            LockHistory history,
            ShardLog log,
            NodeBus bus,
            ShardClock clock,
            Webhooks configuredWebhooks,
            Context context,
            Executor termScope) {
        this.shard = shard;
        this.term = term;
        this.table = table;
        this.log = log;
        this.bus = bus;
        this.clock = clock;
        this.context = context;
        this.termScope = termScope;
        Slices timers = (delayMillis, task) -> context.owner().setTimer(delayMillis, _ -> termScope.execute(task));
        this.gatewayStreams = new GatewayStreams(shard, bus, table::ownsOrWaits);
        this.queue = new CommandQueue(table, log, clock::millis);
        this.waitRights = new WaitRights(table, gatewayStreams);
        this.blockPublisher = new BlockPublisher(shard, table, gatewayStreams, bus);
        this.quota = new QuotaKeeper(shard, bus.shared().stateBudget());
        this.effectRouter =
                new EffectRouter(table, history, clock::nanos, () -> clock.now().utcMillis(), gatewayStreams::send);
        this.lostGateways = new LostGateways(
                table,
                timers,
                gateway -> bus.liveNodes().isLive(gateway),
                command -> !isClosed && log.room() > 0 && tryAppendOwn(command));
        this.settings = new SettingsKeeper(table, bus, gatewayStreams, this::appendOwn);
        this.pause = new PauseReporter(table, bus.shared(), this::appendOwn);
        this.expiry = new ExpirySweep(table, clock.millis());
        this.timer = new EarliestTimer(context.owner(), () -> termScope.execute(this::onTimer));
        this.webhooks = new LeaderWebhooks(
                configuredWebhooks,
                bus.shared()::areWebhooksOff,
                new WebhookDelivery.Shard(shard, table, this::appendOwn, this::runLater, timers));
    }

    private void runLater(Runnable step) {
        context.runOnContext(_ -> termScope.execute(step));
    }

    void start() {
        settings.start();
        pause.start();
        announce();
        flush();
    }

    /** Appends a command of the leader itself, and ignores a refusal. Use it only for commands that a later sweep repeats. */
    private void appendOwn(Command command) {
        if (!isClosed) {
            log.append(NO_GATEWAY, command);
        }
    }

    private boolean tryAppendOwn(Command command) {
        return log.append(NO_GATEWAY, command) == ShardLog.AppendResult.ACCEPTED;
    }

    /** The replica does not lead any more. */
    void close() {
        isClosed = true;
        timer.cancel();
        webhooks.close();
        queue.clear();
        gatewayStreams.retainGateways(_ -> false);
        chargeSubscriptionMemory();
        operatorCommands.failPending();
    }

    LeaderWebhooks webhooks() {
        return webhooks;
    }

    int term() {
        return term;
    }

    int queuedCommandCount() {
        return queue.size();
    }

    /**
     * Whether the table's format is recent enough to serve clients. A table that is new, or comes from older data, has an old format until
     * {@link SettingsKeeper} raises it.
     */
    private boolean isServing() {
        return table.version() >= FormatVersion.PREVIOUS;
    }

    void onCommands(CommandBatch batch) {
        if (!isServing() || !gatewayStreams.acceptNext(batch)) {
            bus.send(batch.gateway(), batch.refused());
            return;
        }
        pause.report();
        try {
            enqueue(batch);
        } catch (RuntimeException | Error failure) {
            FailureScope.STREAM.report(failure);
            endStream(batch);
        }
        if (!isAppending) {
            appendQueued(log.room(), quota::takesCommands);
        }
    }

    private void enqueue(CommandBatch batch) {
        if (batch.sequenceNumber() == 0) {
            effectRouter.onStreamStarted(batch.gateway());
        }
        if (!bus.isLocal(batch.gateway())) {
            quota.onReport(batch.gateway(), batch.freeStateBytes());
        }
        for (CommandBatch.GrantedRights granted : batch.grantedRights()) {
            waitRights.onRights(granted).forEach(endWait -> enqueue(batch, endWait));
        }
        batch.commands().forEach(command -> enqueue(batch, command));
    }

    private void enqueue(CommandBatch batch, Command command) {
        Effect refusal = command instanceof Command.ClientRequest request ? refusal(batch.gateway(), request) : null;
        // A forbidden request may be the retry of one that already waits, so the table has to end that wait.
        Command replacement = refusal instanceof Effect.RequestForbidden
                ? waitRights.inPlaceOf((Command.ClientRequest) command)
                : null;
        if (replacement != null) {
            queue.add(batch, replacement);
        } else if (refusal != null) {
            effectRouter.route(batch.gateway(), List.of(refusal));
        } else {
            gatewayStreams.onCommand(batch.gateway(), command);
            queue.add(batch, waitRights.withForbiddenWaits(batch.gateway(), command));
        }
    }

    /** @return the refusal to send to the gateway, or null if the request may be appended to the log */
    private @Nullable Effect refusal(String gateway, Command.ClientRequest command) {
        if (!gatewayStreams.isAllowed(gateway, command)) {
            return gatewayStreams.lacksRoomFor(gateway, command.sessionId())
                    ? new Effect.NotAccepted(command, /* isOverloaded= */ true, /* isStateFull= */ false)
                    : new Effect.RequestForbidden(command);
        }
        Effect duringPause = pause.refusalOf(command);
        if (duringPause != null) {
            return duringPause;
        }
        String userId = gatewayStreams.userOf(gateway, command.sessionId());
        return userId != null && table.refusesSession(command.sessionId(), userId)
                ? new Effect.NotAccepted(command, /* isOverloaded= */ false, /* isStateFull= */ true)
                : queue.refusalOf(command);
    }

    /** Moves up to {@code countMax} commands from the queue to the log, but no more than the limit for one turn of the event loop. */
    private void appendQueued(int countMax, BooleanSupplier mayContinue) {
        long nowMillis = clock.millis();
        isAppending = true;
        try {
            for (int left = Math.min(countMax, COMMANDS_PER_TURN_MAX); left > 0 && mayContinue.getAsBoolean(); left--) {
                CommandQueue.Entry next = queue.poll();
                if (next == null) {
                    break;
                } else if (!queue.isAbandoned(next, nowMillis)) {
                    quota.renew(table, this::tryAppendOwn);
                    append(next.batch(), next.command());
                }
            }
        } finally {
            isAppending = false;
        }
        flush();
        if (queue.size() > 0 && log.room() > 0 && quota.takesCommands()) {
            scheduleFlush();
        }
    }

    /**
     * Passes a command to the log. If the log refuses it, ends the gateway's stream, so that the gateway starts a new stream and sends the
     * command again.
     */
    private void append(CommandBatch batch, Command command) {
        String gateway = batch.gateway();
        quota.beforeAppend(command);
        boolean needsEntry = !command.isReadOnly() || expiry.mustRecord(command, clock.now());
        ShardLog.AppendResult result = needsEntry ? log.append(gateway, command) : log.read(gateway, command);
        if (result != ShardLog.AppendResult.ACCEPTED) {
            quota.onDone(command);
            endStream(batch);
        }
    }

    private void endStream(CommandBatch last) {
        gatewayStreams.close(last.gateway());
        queue.removeAllOf(last.gateway());
        bus.send(last.gateway(), new CommandBatch.Refused(shard, last.stream(), last.sequenceNumber() + 1));
    }

    /**
     * Answers a read without a log entry. In two cases the read is appended to the log like any other command instead: if it throws, or if
     * the table has skipped a failed command and the log has not confirmed that skip yet. {@code ReplicaTable} then handles the exception,
     * or holds the reply back until the skip is confirmed.
     */
    void read(Moment moment, String gateway, Command command) {
        List<Effect> effects;
        try {
            effects = table.skipped().isSettled() ? table.read(moment, command) : null;
        } catch (RuntimeException _) {
            // Expected: a read changes nothing, so the table is intact. The read is retried through the log below.
            effects = null;
        }
        if (effects == null) {
            runLater(() -> appendUnqueued(gateway, command));
        } else {
            effectRouter.route(gateway, effects);
            scheduleFlush();
        }
    }

    /** Executes a request of an operator, see {@link OperatorCommands}. */
    Future<Reply> execute(String sessionId, Request request) {
        Command.ClientRequest command = new Command.ClientRequest(new Caller(sessionId, 1, 1), request);
        if (!CommandBatch.isKnown(command, table.version())) {
            return Future.failedFuture(CommandBatch.NOT_KNOWN_REASON);
        }
        pause.report();
        if (pause.refusalOf(command) != null) {
            return Future.failedFuture(OperatorCommands.PAUSED_REASON);
        }
        boolean mayNeedUnusedChannel = request instanceof Request.RemoveChannel
                || (request instanceof Request.RemoveLock removal && removal.sparesUsedChannel());
        if (mayNeedUnusedChannel && effectRouter.subscribedGateways().channels().contains(request.channel())) {
            // The request may remove the channel if it is unused, so first tell the table that it has subscribers.
            appendOwn(new Command.ChannelsUsed(List.of(request.channel())));
        }
        return operatorCommands.execute(sessionId, request, this::tryAppendOwn);
    }

    /** The log has committed a command. Its effects are sent only if the replica still leads. */
    void onApplied(String gateway, Command command, List<Effect> effects) {
        operatorCommands.onApplied(effects);
        if (command instanceof Command.Tick) {
            isTickPending = false;
        }
        quota.onDone(command);
        webhooks.onApplied(command);
        if (command instanceof Command.VersionRaised) {
            runLater(settings::applyOwnLimits);
            announce();
        }
        if (log.isLeader()) {
            blockPublisher.onApplied(gateway, command);
            effectRouter.route(gateway, effects);
            scheduleFlush();
            for (Command endWait : waitRights.onApplied(gateway, command)) {
                runLater(() -> appendUnqueued(gateway, endWait));
            }
        }
    }

    /**
     * Appends a command without queueing it. If the log refuses it, the gateway's stream is closed. The gateway then resends its state and
     * pending requests, which produces the command again.
     */
    private void appendUnqueued(String gateway, Command command) {
        if (!isClosed && log.append(gateway, command) != ShardLog.AppendResult.ACCEPTED) {
            gatewayStreams.close(gateway);
        }
    }

    /**
     * Called when the log has lost a command of this gateway. Closes the gateway's stream, so that the gateway starts a new one and sends
     * the command again.
     */
    void onCommandsDropped(String gateway) {
        isTickPending = false;
        quota.onDropped();
        gatewayStreams.close(gateway);
        if (gateway.equals(NO_GATEWAY)) {
            operatorCommands.failPending();
        }
        scheduleFlush();
    }

    void onNoSubscribers(CommandBatch.NoSubscribers noSubscribers) {
        if (!gatewayStreams.isOvertaken(noSubscribers)) {
            effectRouter.subscribedGateways().remove(noSubscribers.channel(), noSubscribers.gateway());
            chargeSubscriptionMemory();
        }
    }

    /**
     * Charges the memory for tracking subscribed gateways to this node's connection memory. The leader cannot refuse a subscription that a
     * gateway has admitted, so the charge only leaves less room for this node's own clients.
     */
    private void chargeSubscriptionMemory() {
        long bytes = isClosed ? 0 : effectRouter.subscribedGateways().bytes();
        if (bytes != chargedSubscriptionBytes) {
            bus.shared().connectionMemory().add(bytes - chargedSubscriptionBytes);
            chargedSubscriptionBytes = bytes;
        }
    }

    /** Sends the gateway the list of blocked users. */
    void sendBlocks(String gateway) {
        blockPublisher.sendAll(gateway);
    }

    void onLockLostAck(EffectBatch.LockLostAck ack) {
        effectRouter.onLockLostAck(ack);
        flush();
    }

    /** In the next turn of the event loop, appends as many queued commands as the log has room for, and sends the collected effects. */
    private void scheduleFlush() {
        if (!isAppending && !isFlushScheduled) {
            isFlushScheduled = true;
            runLater(() -> {
                isFlushScheduled = false;
                appendQueued(log.room(), quota::takesCommands);
            });
        }
    }

    /**
     * Sends the collected effects, and sets the timer for whichever is due first: sending delayed effects, or the {@code Tick} command for
     * the table's next deadline.
     */
    private void flush() {
        if (isClosed) {
            return;
        }
        long nowMillis = clock.millis();
        effectRouter.flush(nowMillis);
        chargeSubscriptionMemory();
        long tickMillis = isTickPending ? NEVER : table.nextTickMillis();
        timer.schedule(Math.min(tickMillis, effectRouter.nextFlushMillis(nowMillis)), nowMillis);
    }

    private void onTimer() {
        if (!isTickPending && table.nextTickMillis() <= clock.millis()) {
            tick();
        }
        flush();
    }

    /** Appends a tick. The flag is set first, because the log may apply the command, and so clear the flag, before the append returns. */
    private void tick() {
        pause.report();
        isTickPending = true;
        if (!tryAppendOwn(new Command.Tick())) {
            isTickPending = false;
        }
    }

    /**
     * Periodic upkeep: forgets gateways that are down, updates the table's settings and quota, lets channels expire, and tells all nodes
     * again that this replica leads.
     */
    void sweep() {
        LiveNodes liveNodes = bus.liveNodes();
        gatewayStreams.retainGateways(liveNodes::isLive);
        effectRouter.subscribedGateways().retainGateways(liveNodes::isLive);
        chargeSubscriptionMemory();
        settings.sweep();
        pause.sweep();
        expiry.step(effectRouter.subscribedGateways().channels(), clock.millis())
                .forEach(this::appendOwn);
        webhooks.sweep();
        quota.retainGateways(liveNodes::isLive);
        if (table.ledger().quota() != null) {
            quota.renew(table, this::tryAppendOwn);
        }
        announce();
        lostGateways.sweep(clock.millis());
        if (table.lastIndex() == indexAtLastSweep && queue.size() > 0) {
            // Nothing was applied since the last sweep, so the log is stalled and may never report room again. Append
            // regardless of its room, so that the queue drains. At its hard limit, the log refuses the commands.
            appendQueued(queue.size(), () -> true);
        }
        indexAtLastSweep = table.lastIndex();
    }

    /** Spares a node that has just started the wait for the next {@link #sweep}. Call it periodically. */
    void announceToNewNodes() {
        Set<String> nodes = bus.liveNodes().addresses();
        if (!nodes.equals(answeredNodes)) {
            answeredNodes.retainAll(nodes);
            nodes.stream().filter(gatewayStreams::hasStream).forEach(answeredNodes::add);
            announce(node -> !answeredNodes.contains(node));
        }
    }

    private void announce() {
        announce(_ -> true);
    }

    private void announce(Predicate<String> receivers) {
        if (!isServing()) {
            return;
        }
        Map<String, List<LeaderAnnouncement.StreamPosition>> positionsByNode = gatewayStreams.positionsByNode();
        for (String node :
                bus.liveNodes().addresses().stream().filter(receivers).toList()) {
            List<LeaderAnnouncement.StreamPosition> positions = positionsByNode.getOrDefault(node, List.of());
            bus.send(
                    node,
                    new LeaderAnnouncement(
                            shard,
                            log.bootstrapId(),
                            term,
                            bus.address(),
                            positions,
                            table.version(),
                            table.blocks().digest(),
                            log.isFull(),
                            table.ledger().isFull()));
        }
    }
}
