// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.version.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Every input of a {@code LockTable}: changes, and reads that must be ordered with the changes.
 *
 * <p>Commands are values. Applying the same commands in the same order gives the same table on every replica.
 */
public sealed interface Command {

    void accept(Visitor visitor);

    /** The session that the command is about, or an empty string. */
    default String sessionId() {
        return "";
    }

    /** Whether the command changes nothing, so that the leader can answer it without a log entry, see {@code LockTable.read}. */
    default boolean isReadOnly() {
        return false;
    }

    /** One method for each command. */
    interface Visitor {
        void clientRequest(ClientRequest command);

        void sessionOnline(SessionOnline command);

        void sessionOffline(SessionOffline command);

        void sessionLogout(SessionLogout command);

        void findSessions(FindSessions command);

        void readChannel(ReadChannel command);

        void waitForbidden(WaitForbidden command);

        void userBlocked(UserBlocked command);

        void tick(Tick command);

        void leaderChanged(LeaderChanged command);

        void limitsChanged(LimitsChanged command);

        void quotaChanged(QuotaChanged command);

        void versionRaised(VersionRaised command);

        void skipsConfirmed(SkipsConfirmed command);

        void webhookDelivered(WebhookDelivered command);

        void webhookSkipped(WebhookSkipped command);
    }

    /**
     * A request with its sender.
     *
     * @param call null for the request of a session that has logged in
     * @param outputBytesMax the leader refuses the request if {@code LockTable.outputBytesOf} is more; 0 for no limit. Tables ignore it
     */
    record ClientRequest(
            Caller caller,
            Request request,
            @Since(15) @Nullable Call call,
            @Since(16) long outputBytesMax) implements Command {

        public ClientRequest(Caller caller, Request request, @Nullable Call call) {
            this(caller, request, call, 0);
        }

        public ClientRequest(Caller caller, Request request) {
            this(caller, request, null);
        }

        /**
         * Whether the reply is cached, because executing the request twice would have another effect than executing it once. A request that
         * a gateway sends by itself has the id 0, and no reply to repeat.
         */
        public boolean isDeduplicated() {
            return caller.requestId() != 0 && request.operation().isReplyKept();
        }

        @Override
        public boolean isReadOnly() {
            return request.isRead();
        }

        @Override
        public String sessionId() {
            return caller.sessionId();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.clientRequest(this);
        }
    }

    /**
     * The session has a connection at this gateway. Ignored when a later epoch is known.
     *
     * @param verdicts the waits that the session's current rights forbid. The leader adds them, so that none of these is granted
     * @param blockStampMillis the stamp of the {@link UserBlock} that the gateway has checked the login against, 0 for none. The table
     *     rejects the command if it has a later block
     */
    record SessionOnline(
            String sessionId,
            long epoch,
            String userId,
            String gateway,
            @Since(14) List<WaitForbidden> verdicts,
            @Since(15) long blockStampMillis)
            implements Command {

        public SessionOnline(String sessionId, long epoch, String userId, String gateway) {
            this(sessionId, epoch, userId, gateway, List.of(), 0);
        }

        public SessionOnline withVerdicts(List<WaitForbidden> newVerdicts) {
            return new SessionOnline(sessionId, epoch, userId, gateway, newVerdicts, blockStampMillis);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.sessionOnline(this);
        }
    }

    /**
     * The connection of this epoch ended or is idle for too long. Ignored when a later epoch is known.
     *
     * @param returnMillis the minimum time for which the session keeps its locks and waits; 0 for just their ttl
     */
    record SessionOffline(
            String sessionId, long epoch, @Since(13) long returnMillis) implements Command {

        /** The {@link io.rtmlocks.version.FormatVersion} since which locks wait for {@code returnMillis}. */
        public static final int RETURN_SINCE = 13;

        /** An absence that the client causes. */
        public SessionOffline(String sessionId, long epoch) {
            this(sessionId, epoch, 0);
        }

        /** The command without what a table of this version does not know, so that all replicas apply the same one. */
        public SessionOffline forVersion(int version) {
            return version >= RETURN_SINCE ? this : new SessionOffline(sessionId, epoch);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.sessionOffline(this);
        }
    }

    /**
     * The session logged out: its locks are released and its waits end. Ignored when a later epoch is known.
     *
     * @param eviction null unless an operator has ended the session, see {@code Eviction}
     */
    record SessionLogout(
            String sessionId,
            long epoch,
            @Since(15) @Nullable Revocation eviction) implements Command {

        /** A logout that the client causes. */
        public SessionLogout(String sessionId, long epoch) {
            this(sessionId, epoch, null);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.sessionLogout(this);
        }
    }

    /**
     * Asks which of these sessions the shard knows. A gateway sends it for sessions whose former gateway cannot name their shards.
     *
     * @param search the gateway's number for this question, which the answer repeats
     */
    @Since(15)
    record FindSessions(long search, List<String> sessionIds) implements Command {

        @Override
        public boolean isReadOnly() {
            return true;
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.findSessions(this);
        }
    }

    /**
     * A gateway asks for a snapshot of a channel on behalf of all its subscribers that need one, and for the events after it.
     *
     * @param number the gateway's number for this read
     * @param kinds the channel, and what the snapshot includes
     * @param withEmptyQueues for subscribers that missed events, and may not know that a queue has become empty
     * @param keepsCopy whether the gateway keeps the locks for its next read
     * @param revision the revision of the gateway's copy, 0 for none
     */
    @Since(15)
    record ReadChannel(long number, Request.Subscribe kinds, boolean withEmptyQueues, boolean keepsCopy, long revision)
            implements Command {

        @Override
        public boolean isReadOnly() {
            return true;
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.readChannel(this);
        }
    }

    /**
     * The shard's leader has found that a session's rights in this epoch forbid an acquire that may wait. The table ends the wait, or
     * repeats its outcome if it has already ended. Ignored in another epoch.
     *
     * @param isPromotionOnly whether the request is allowed, but not the take-over that {@code changeWait} made of it
     */
    @Since(14)
    record WaitForbidden(Caller caller, ChannelKey channel, String lockName, boolean isPromotionOnly)
            implements Command {

        @Override
        public String sessionId() {
            return caller.sessionId();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.waitForbidden(this);
        }
    }

    /** A user is signed out and loses everything, or the block of a user is lifted. Repeating it changes nothing. */
    @Since(15)
    record UserBlocked(UserBlock block) implements Command {

        @Override
        public void accept(Visitor visitor) {
            visitor.userBlocked(this);
        }
    }

    /** Runs the deadlines that are due, the earliest first. */
    record Tick() implements Command {
        @Override
        public void accept(Visitor visitor) {
            visitor.tick(this);
        }
    }

    /** The settings have changed, and these limits apply from now on. */
    record LimitsChanged(TableLimits limits) implements Command {
        @Override
        public void accept(Visitor visitor) {
            visitor.limitsChanged(this);
        }
    }

    /** The table's share of the state budget has changed. State that exceeds the new share is kept. */
    @Since(15)
    record QuotaChanged(StateQuota quota) implements Command {
        @Override
        public void accept(Visitor visitor) {
            visitor.quotaChanged(this);
        }
    }

    /** Every node of the cluster knows this {@link io.rtmlocks.version.FormatVersion}: from here on the table may use its additions. */
    record VersionRaised(int version) implements Command {
        @Override
        public void accept(Visitor visitor) {
            visitor.versionRaised(this);
        }
    }

    /**
     * The leader has skipped the commands with these indexes, because they threw. Every replica must do the same, see {@code
     * SkippedCommands}. Repeating it changes nothing.
     *
     * @param checksum of the indexes of all commands that the leader's table has ever skipped
     */
    @Since(14)
    record SkipsConfirmed(List<Long> indexes, long checksum) implements Command {
        @Override
        public void accept(Visitor visitor) {
            visitor.skipsConfirmed(this);
        }
    }

    /**
     * A webhook has received all its {@code Journal} entries up to this number. Repeating the command changes nothing.
     *
     * @param gapSeq of the last {@code WebhookBacklog.Gap} that its receiver was told of, 0 for none
     */
    @Since(15)
    record WebhookDelivered(String webhook, long seq, long gapSeq) implements Command {
        @Override
        public void accept(Visitor visitor) {
            visitor.webhookDelivered(this);
        }
    }

    /** An operator has given up delivering this entry of the {@code Journal} to a webhook. Repeating it changes nothing. */
    @Since(16)
    record WebhookSkipped(String webhook, long seq) implements Command {
        @Override
        public void accept(Visitor visitor) {
            visitor.webhookSkipped(this);
        }
    }

    /**
     * The first command of each leader: from now on, every replica uses that leader's clock and limits.
     *
     * <p>{@code LeaderClockChange} says what happens to countdowns. Locks, waiters and items beyond the new limits stay.
     */
    record LeaderChanged(TableLimits limits) implements Command {
        @Override
        public void accept(Visitor visitor) {
            visitor.leaderChanged(this);
        }
    }
}
