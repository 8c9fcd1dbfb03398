// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.budget.Account;
import io.rtmlocks.budget.Accounts;
import io.rtmlocks.budget.Allowance;
import io.rtmlocks.budget.Cost;
import io.rtmlocks.budget.GatewayLoad;
import io.rtmlocks.config.Config.GatewayLimits;
import io.rtmlocks.config.Config.UserLimit;
import io.rtmlocks.gateway.session.Admitted;
import io.rtmlocks.gateway.session.ClientSession;
import io.rtmlocks.gateway.socket.LimitReports;
import io.rtmlocks.lock.model.Demand;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.RequestFrame;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a gateway takes on the work of a user, whichever transport brings it (protocol/limits.md, "Allowance").
 *
 * <pre>
 * the user's allowance | limits.workPerSecond | the gateway                | a request, or a new login
 * ---------------------+----------------------+----------------------------+---------------------------
 * has something left   | any                  | any                        | is admitted
 * is spent             | default              | has room                   | is admitted
 * is spent             | default              | is overloaded by others    | is admitted
 * is spent             | default              | is overloaded by this user | is refused, for a second
 * is spent             | set by an operator   | any                        | is refused
 * </pre>
 *
 * <p>Neither this nor a limit of the session refuses what keeps or frees a lock, see {@link Excuses}, and no admitted request is delayed.
 * Confined to the gateway's context.
 *
 * <p>A request carries a limit for the size of its reply, because only the shard knows that size. An estimate at the gateway would have to
 * assume the largest channel, and would refuse a page that lists a hundred small ones.
 */
final class Admission {

    /** When other nodes fail, their sessions come to this one on top of its own. */
    private static final int RESUMED_SESSIONS_FACTOR = 4;

    private static final long SESSIONS_RETRY_MILLIS = 5_000;
    private static final long OVERLOAD_RETRY_MILLIS = 1_000;

    /** Nothing tells the gateway when a shard has put a request into the queue of its lock, where it is no work any more. */
    private static final long WAIT_BACKLOG_MILLIS = 1_000;

    /** @param cause for {@code detail.cause}, or null */
    record Refusal(Limit limit, String reason, @Nullable String cause, long retryAfterMillis) {}

    private final GatewaySettings settings;
    private final GatewayLimits limits;
    private final Accounts accounts;
    private final GatewayLoad load;
    private final Excuses excuses;
    private final LimitReports reports;
    private final IntSupplier connections;
    private final int tokenCheckCost;

    /** @param connections how many the node has */
    Admission(
            GatewaySettings settings,
            Accounts accounts,
            GatewayLoad load,
            Excuses excuses,
            LimitReports reports,
            IntSupplier connections) {
        this.reports = reports;
        this.settings = settings;
        this.limits = settings.config().limits();
        this.accounts = accounts;
        this.load = load;
        this.excuses = excuses;
        this.connections = connections;
        this.tokenCheckCost = Cost.ofTokenCheck(settings.config().auth());
    }

    Account accountOf(String userId) {
        return accounts.ofUser(userId);
    }

    /** Counts a connection that has logged in, until {@link Account#onDisconnected}. */
    Account onConnected(String userId) {
        return accounts.onConnected(userId);
    }

    // Whether a request is refused

    /** @return null if the user's allowance lets a request through */
    @Nullable
    Refusal refusalOf(Account user) {
        Allowance allowance = user.allowance();
        boolean isStrict = limits.workPerSecond().isStrict();
        long waitMillis = isStrict || load.enforces(allowance) ? allowance.waitMillis() : 0;
        if (waitMillis == 0) {
            return null;
        }
        String reason = (isStrict ? "your" : "the node is overloaded, and your")
                + " requests together have exceeded limits.workPerSecond: send fewer";
        return new Refusal(Limit.WORK_PER_USER, reason, "TOO_MUCH_WORK", isStrict ? waitMillis : OVERLOAD_RETRY_MILLIS);
    }

    /** The same for a frame, which also counts towards the rates of its session. It may still have an {@linkplain #demandOf excuse}. */
    @Nullable
    Refusal refusalOf(ClientSession session, RequestFrame frame) {
        long waitMillis = session.rates().draw(frame.operation(), frame.lockCount());
        if (waitMillis == 0) {
            return refusalOf(session.account());
        }
        Limit limit = frame.operation() == Operation.ACQUIRE_LOCK ? Limit.ACQUIRE_PER_SECOND : Limit.OPS_PER_SECOND;
        String reason = "rate limit exceeded (" + limit.setting() + " and limits.requestBurst): send fewer requests";
        return new Refusal(limit, reason, null, waitMillis);
    }

    /**
     * For a frame that this limit would refuse.
     *
     * @param isTokenDue whether the client has been warned that its login token will expire
     */
    Demand demandOf(ClientSession session, RequestFrame frame, Limit limit, boolean isTokenDue) {
        try {
            return switch (frame.operation()) {
                case HEARTBEAT -> Demand.KEEPS;
                case LOGOUT -> Demand.FREES;
                case PING -> limit == Limit.WORK_PER_USER ? excuses.demandOf(session, Operation.PING) : Demand.OTHER;
                case RENEW_TOKEN -> isTokenDue ? excuses.demandOf(session, Operation.RENEW_TOKEN) : Demand.OTHER;
                case LOGIN -> Demand.OTHER;
                default -> {
                    Request request = frame.toRequest();
                    // A lock whose acquire has only just used up the rate needs no renewal yet.
                    boolean isRenewed = limit == Limit.ACQUIRE_PER_SECOND
                            && session.requests().repeatsLatestAcquire(request);
                    yield isRenewed ? Demand.OTHER : excuses.demandOf(session, request);
                }
            };
        } catch (BadFrameException invalid) {
            return Demand.OTHER;
        }
    }

    /** Whether the session may have one more request without a reply. It has room to free all that it owns and waits for on top. */
    boolean hasRoomFor(ClientSession session, Request request) {
        int excess = session.requests().size() - limits.inFlightPerSession();
        return excess < 0
                || (excess < limits.inFlightPerSession() + session.grants().size()
                        && excuses.demandOf(session, request).keepsOrFrees());
    }

    /** @return null if a request of the HTTP API is admitted */
    @Nullable
    Refusal refusalOf(Account user, Request request) {
        Refusal refusal = refusalOf(user);
        return refusal == null || excuses.demandOf(user.userId(), request).keepsOrFrees() ? null : refusal;
    }

    /**
     * Comes before the login token is checked, to save that work.
     *
     * @param isResume tells whether the login has a resume token of this service
     * @return null if the login may proceed
     */
    @Nullable
    Refusal refusalOfLogin(String userId, BooleanSupplier isResume) {
        Account user = accounts.findUser(userId);
        if (user == null) {
            return null;
        }
        UserLimit sessions = limits.sessionsPerUser();
        boolean isScarce = sessions.isStrict() || 2 * connections.getAsInt() > settings.connectionsMax();
        if (isScarce
                && user.sessions() >= sessions.value()
                && (user.sessions() >= RESUMED_SESSIONS_FACTOR * sessions.value() || !isResume.getAsBoolean())) {
            String reason =
                    "the user has as many sessions at this node as limits.sessionsPerUser allows: close one first";
            return new Refusal(Limit.SESSIONS_PER_USER, reason, "TOO_MANY_SESSIONS", SESSIONS_RETRY_MILLIS);
        }
        Refusal refusal = refusalOf(user);
        return refusal == null || isResume.getAsBoolean() ? null : refusal;
    }

    /** The user is about to be sent this refusal. */
    void onRefused(Account user, Refusal refusal) {
        reports.requestRefused(refusal.limit(), user.userId());
        if (refusal.limit() == Limit.WORK_PER_USER) {
            load.onRefused(user.allowance());
        }
    }

    // What an admitted request costs

    int costOf(RequestFrame frame, int frameLength) {
        return Cost.of(frame.operation(), frame.lockCount(), frame.has("ticket"), tokenCheckCost)
                + Cost.ofBytesIn(frameLength)
                + Cost.ofItems(frame.itemCount());
    }

    /** A login token or a token of the HTTP API has been accepted. */
    void chargeToken(String userId, int cost, int requestBytes) {
        charge(accountOf(userId), cost + tokenCheckCost + Cost.ofBytesIn(requestBytes));
    }

    /** For work that is done already, such as a reply or an event. */
    void charge(Account user, int cost) {
        load.charge(user.allowance(), cost);
    }

    /** A leader has refused a request of the user. If the leader is overloaded, that counts as backlog until the next tick. */
    void onNotAccepted(String userId, Shortage shortage) {
        reports.requestRefused(shortage.limit, userId);
        if (shortage == Shortage.OVERLOADED) {
            load.begin(accountOf(userId).allowance(), Cost.SHED, 0);
        }
    }

    /** For a request that goes to a shard. The more copies of channels a user has under way, the smaller each further one must be. */
    Admitted begin(Account user, Request request, int cost) {
        GatewayLoad.Work work =
                load.begin(user.allowance(), cost, request.mayWait() ? WAIT_BACKLOG_MILLIS : settings.replyTimeoutMs());
        int repeats = request.copiesChannel() ? load.countRepeats(work, user.userId(), request.channel()) : 0;
        return new Admitted(
                user.userId(),
                work::finish,
                repeats == 0 ? 0 : Math.max(1, load.shareOf(limits.bufferBytes(), user.allowance()) / repeats));
    }

    /** @param lateMillis see {@link GatewayLoad#onTick} */
    void onTick(long nowMillis, long lateMillis) {
        load.onTick(lateMillis);
        excuses.sweep(nowMillis);
    }

    boolean isOverloaded() {
        return load.isOverloaded();
    }
}
