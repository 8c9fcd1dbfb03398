// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.JournalQuery;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.QueueView;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simple model of the protocol. It computes the effects that a lock table must have, without the sentences in refusals.
 *
 * <p>{@link Model} has the state. This class passes each command to its rule, and the rules reach each other through its fields.
 */
public final class Oracle implements CommandVisitor {

    /** The table's estimates of bytes, which the model does not repeat. */
    public interface Sizes {
        long channel(ChannelKey channel);

        long lock(String name, String creator);

        long deadline();

        long item(String key, String value, String author);

        /** The record that the present command makes of this call. */
        long callRecord(String id);

        /** The overhead for each user who has records of calls. */
        long callAccount(String userId);

        /** The whole table at the end of the present command, before it forgets the sessions of calls and what has expired. */
        long tableWhenCallsEnd();
    }

    final AcquireRules acquiring;
    final UserLimitRules userLimits;
    final WaitRules waiting;
    final TakeOverRules takeOvers;
    final SettlementRules settlement;
    final GrantRules grants;
    final GrantTimeRules grantTimes;
    final ReleaseRules releasing;
    final LeaseRules leases;
    final LockLifecycleRules lifecycle;
    final ChannelRules channels;
    final ChannelRemovalRules removals;
    final ModerationRules moderation;
    final StorageRules storage;
    final RoomRules room;
    final SessionRules sessions;
    final RequestRules requests;
    final CallRules calls;
    final CallRecordRules records;
    final ReplyRules replies;
    final ReplyCacheRules replyCache;
    final EventRules events;
    final ViewRules views;
    final DeadlineRules deadlines;
    final PauseRules pause;

    private final Model model;

    public Oracle(TableLimits limits, Sizes sizes) {
        model = new Model(limits, sizes);
        acquiring = new AcquireRules(this, model);
        userLimits = new UserLimitRules(model);
        waiting = new WaitRules(this, model);
        takeOvers = new TakeOverRules(this, model);
        settlement = new SettlementRules(this, model);
        grants = new GrantRules(this, model);
        grantTimes = new GrantTimeRules(this, model);
        releasing = new ReleaseRules(this, model);
        leases = new LeaseRules(this, model);
        lifecycle = new LockLifecycleRules(this, model);
        channels = new ChannelRules(model);
        removals = new ChannelRemovalRules(this, model);
        moderation = new ModerationRules(this, model);
        storage = new StorageRules(this, model);
        room = new RoomRules(this, model, sizes);
        sessions = new SessionRules(this, model);
        requests = new RequestRules(this, model);
        calls = new CallRules(this, model);
        records = new CallRecordRules(this, model, sizes);
        replies = new ReplyRules(this, model);
        replyCache = new ReplyCacheRules(model);
        events = new EventRules(this, model);
        views = new ViewRules(this, model);
        deadlines = new DeadlineRules(this, model);
        pause = new PauseRules(this, model);
    }

    public List<Effect> apply(Moment newMoment, Command newCommand) {
        model.effects = new ArrayList<>();
        model.command = newCommand;
        model.previousMoment = model.moment;
        model.moment = newMoment;
        pause.wasOn = pause.isOn();
        List<ChannelKey> used = removals.usedBy(newCommand);
        visit(newCommand);
        removals.markUsed(used);
        room.removeExcess();
        settlement.settle();
        calls.endCalls();
        channels.evictEmptyChannels();
        return model.effects;
    }

    @Override
    public void clientRequest(Command.ClientRequest client) {
        Request request = client.request();
        if (request instanceof JournalQuery) {
            return;
        }
        if (request instanceof Request.OfLease ofLease) {
            requests.executeOnce(request, session -> leases.onLease(session, ofLease));
            return;
        }
        switch (request.operation()) {
            case COMMIT_LOCK ->
                requests.executeOnce(request, session -> releasing.commitLock(session, (Request.CommitLock) request));
            case SET_LOCK -> lifecycle.setLock((Request.SetLock) request);
            case ACQUIRE_LOCK -> acquiring.acquireLock((Request.AcquireLock) request);
            case ASK_FOR_LOCK -> waiting.askForLock((Request.AskForLock) request);
            case CHANGE_WAIT -> waiting.changeWait((Request.ChangeWait) request);
            case CANCEL_ACQUIRE -> waiting.cancelAcquire((Request.CancelAcquire) request);
            case RELEASE_LOCK -> releasing.releaseLock((Request.ReleaseLock) request);
            case REVOKE_LOCK -> releasing.revokeLock((Request.RevokeLock) request);
            case REMOVE_LOCK -> lifecycle.removeLock((Request.RemoveLock) request);
            case REMOVE_CHANNEL -> removals.removeChannel((Request.RemoveChannel) request);
            case ADMIT_WAITER -> moderation.admit((Request.AdmitWaiter) request);
            case MOVE_WAITER -> moderation.move((Request.MoveWaiter) request);
            case DROP_WAITER -> moderation.drop((Request.DropWaiter) request);
            case GET_LOCK, GET_TICKET -> views.getLock((Request.GetLock) request);
            case SET_METADATA, UPDATE_METADATA, REMOVE_METADATA ->
                storage.writeMetadata((Request.WriteMetadata) request);
            case GET_METADATA -> storage.getMetadata((Request.GetMetadata) request);
            case SUBSCRIBE -> sessions.subscribe((Request.Subscribe) request);
            case UNSUBSCRIBE -> sessions.unsubscribe((Request.Unsubscribe) request);
            case LOGIN, LOGOUT, RENEW_TOKEN, PING, HEARTBEAT ->
                throw new IllegalArgumentException(request.operation() + " concerns no channel");
        }
    }

    @Override
    public void sessionOnline(Command.SessionOnline command) {
        sessions.sessionOnline(command);
    }

    @Override
    public void sessionOffline(Command.SessionOffline command) {
        sessions.sessionOffline(command);
    }

    @Override
    public void sessionLogout(Command.SessionLogout command) {
        sessions.sessionLogout(command);
    }

    @Override
    public void userBlocked(Command.UserBlocked command) {
        sessions.userBlocked(command);
    }

    @Override
    public void forgetSession(Command.ForgetSession command) {
        sessions.forgetSession(command);
    }

    @Override
    public void findSessions(Command.FindSessions command) {
        sessions.findSessions(command);
    }

    @Override
    public void waitForbidden(Command.WaitForbidden command) {
        waiting.waitForbidden(command);
    }

    @Override
    public void readChannel(Command.ReadChannel command) {
        views.readChannel(command);
    }

    @Override
    public void tick(Command.Tick command) {
        deadlines.tick(command);
    }

    @Override
    public void leaderChanged(Command.LeaderChanged command) {
        deadlines.leaderChanged(command);
    }

    @Override
    public void limitsChanged(Command.LimitsChanged command) {
        model.limits = command.limits();
        model.storage.limits = model.limits;
        removals.setRules(command.limits().expiry());
    }

    @Override
    public void channelsUsed(Command.ChannelsUsed command) {
        removals.markUsed(command.channels());
    }

    @Override
    public void channelsExpired(Command.ChannelsExpired command) {
        if (!pause.isOn()) {
            command.channels().forEach(removals::expire);
        }
    }

    @Override
    public void pauseChanged(Command.PauseChanged command) {
        pause.change(command);
    }

    @Override
    public void quotaChanged(Command.QuotaChanged command) {
        model.budget.quota = command.quota();
    }

    /** {@link JournalPropertyTest} has the model of the journal. */
    @Override
    public void webhookDelivered(Command.WebhookDelivered command) {}

    @Override
    public void webhookSkipped(Command.WebhookSkipped command) {}

    @Override
    public void versionRaised(Command.VersionRaised command) {}

    @Override
    public void skipsConfirmed(Command.SkipsConfirmed command) {}

    // What the model learns from the table

    /** Notes the bytes of the table and of these users before a command. */
    public void measure(long bytes, Stream<String> users, ToLongFunction<String> bytesOfUser) {
        model.budget.measure(bytes, users, bytesOfUser);
    }

    /** See {@link ReplyCacheRules#keepOnly}. */
    public void keepOnly(String sessionId, List<Snapshot.CachedReply> kept) {
        replyCache.keepOnly(sessionId, kept);
    }

    // What is compared with the table between commands

    public long unusedBytes() {
        return room.unusedBytes();
    }

    public long permanentBytes() {
        return room.permanentBytes();
    }

    /** When each finished call is forgotten, by its id. */
    public Map<String, Long> callEndsMillis() {
        return model.finishedCalls.stream().collect(Collectors.toMap(ModelCall::id, ModelCall::endMillis));
    }

    public long callBytes() {
        return records.bytes();
    }

    public long nextTimerMillis() {
        return model.nextTimerMillis();
    }

    public @Nullable QueueView queue(ChannelKey channel, String name, int waitersMax, boolean withHolders) {
        return views.queueView(channel, name, waitersMax, withHolders);
    }

    public List<QueueView.WaiterPosition> waiterPositions(ChannelKey channel, String name) {
        return views.waiterPositions(channel, name);
    }

    public List<Effect.LockWanted> lockWanted(ChannelKey channel, String name) {
        return views.lockWanted(channel, name);
    }

    public List<String> contendedLocks(ChannelKey channel) {
        return views.contendedLocks(channel);
    }
}
