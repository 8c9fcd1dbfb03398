// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.budget.Allowance;
import io.rtmlocks.budget.Allowances;
import io.rtmlocks.budget.Cost;
import io.rtmlocks.budget.TimeShare;
import io.rtmlocks.lock.Operation;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.RequestFrame;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a frame costs, who pays for it, and whether it is refused for that (protocol.md §4).
 *
 * <pre>
 * frame                                       | is paid by                 | is refused
 * --------------------------------------------+----------------------------+----------------------------------------------
 * keeps or frees locks                        | the user                   | not for the allowance
 * any other request                           | the user                   | when the user's allowance is used up
 * a login whose token is accepted             | the user                   | when that of the user or of the address is
 * a login whose token is refused              | the address                |   used up, or the user has too many sessions
 * a login with a resume token of this service | the same, or the other one | only when both are used up
 * </pre>
 */
final class WorkLimits {

    /** When other nodes fail, their sessions come to this one on top of its own. */
    private static final int RESUMED_SESSIONS_FACTOR = 4;

    private static final long SESSIONS_RETRY_MILLIS = 5_000;

    /** @param cause for {@code detail.cause}, or null */
    record Refusal(Limit limit, String reason, @Nullable String cause, long retryAfterMillis) {}

    /** @param isVital whether a refusal could cost somebody a lock, or keep it from the next owner */
    record Price(int cost, int refusalCost, boolean isVital) {

        /** @return for how long the frame waits for its turn */
        long pace(Allowance allowance) {
            return allowance.pace(cost, isVital ? cost : refusalCost);
        }
    }

    private final Gateway gateway;
    private final Allowances allowances;
    private final int tokenCheckCost;

    WorkLimits(Gateway gateway) {
        this.gateway = gateway;
        this.allowances = gateway.allowances();
        this.tokenCheckCost = Cost.ofTokenCheck(gateway.config().auth());
    }

    /** @param isTokenDue whether the client has been warned that its login token will expire */
    Price priceOf(RequestFrame frame, int frameLength, boolean isTokenDue) {
        Operation operation = frame.operation();
        int cost = switch (operation) {
            case HEARTBEAT, PING, LOGIN, LOGOUT, UNSUBSCRIBE, CANCEL_ACQUIRE -> Cost.FRAME;
            case RELEASE_LOCK -> Cost.FRAME * frame.lockCount();
            case RENEW_TOKEN -> Cost.SUBSCRIBE + tokenCheckCost;
            case SUBSCRIBE -> Cost.SUBSCRIBE;
            case GET_TICKET -> Cost.REQUEST + Cost.SIGNATURE;
            default -> Cost.REQUEST + (frame.lockCount() - 1) + (frame.has("ticket") ? Cost.SIGNATURE : 0);
        };
        boolean isVital = switch (operation) {
            case HEARTBEAT, PING, LOGOUT, UNSUBSCRIBE, CANCEL_ACQUIRE, RELEASE_LOCK -> true;
            case RENEW_TOKEN -> isTokenDue;
            // By reading its own lock, a client proves that it still has it.
            case GET_LOCK -> !listsAllLocks(frame);
            default -> false;
        };
        int sizeCost = Cost.ofBytesIn(frameLength) + Cost.ofItems(frame.itemCount());
        return new Price(cost + sizeCost, Cost.FRAME + sizeCost, isVital);
    }

    /** Such a request draws a deposit on top of its price. */
    static boolean listsAllLocks(RequestFrame frame) {
        return frame.operation() == Operation.GET_LOCK && !frame.has("only");
    }

    /** Draws for a request of a session. Returns null if it may proceed. */
    @Nullable
    Refusal admit(ClientSession session, RequestFrame frame, Price price) {
        long waitMillis = session.rates().draw(frame.operation(), frame.lockCount());
        if (waitMillis > 0) {
            session.allowance().charge(price.refusalCost);
            boolean isAcquire = frame.operation() == Operation.ACQUIRE_LOCK;
            String setting = isAcquire ? "limits.acquirePerSecond" : "limits.opsPerSecond";
            String reason = "rate limit exceeded (" + setting + " and limits.requestBurst): send fewer requests";
            return new Refusal(isAcquire ? Limit.ACQUIRE_PER_SECOND : Limit.OPS_PER_SECOND, reason, null, waitMillis);
        }
        if (price.isVital) {
            session.allowance().charge(price.cost);
            return null;
        }
        waitMillis = session.allowance().draw(price.cost + (listsAllLocks(frame) ? Cost.DEPOSIT : 0));
        return waitMillis == 0 ? null : userRefusal(waitMillis);
    }

    private static Refusal userRefusal(long waitMillis) {
        String reason = "your sessions together have exceeded limits.workPerSecond: send fewer requests";
        return new Refusal(Limit.WORK_PER_USER, reason, "TOO_MUCH_WORK", waitMillis);
    }

    /** Comes before the login token is checked, to save that work. Returns null if the login may proceed. */
    @Nullable
    Refusal admitLogin(RequestFrame frame, String address) throws BadFrameException {
        Allowance user = allowances.findUser(frame.userId());
        long userWaitMillis = user == null ? 0 : user.retryAfterMillis();
        long addressWaitMillis = allowances.ofAddress(address).retryAfterMillis();
        int sessions = user == null ? 0 : user.sessions();
        int sessionsMax = gateway.config().limits().sessionsPerUser();
        if (userWaitMillis == 0 && addressWaitMillis == 0 && sessions < sessionsMax) {
            return null;
        }
        boolean isResume =
                gateway.sessions().isIssuedTo(Objects.requireNonNullElse(frame.resumeToken(), ""), frame.userId());
        if (sessions >= (isResume ? RESUMED_SESSIONS_FACTOR : 1) * sessionsMax) {
            String reason =
                    "the user has as many sessions at this node as limits.sessionsPerUser allows: close one first";
            return new Refusal(Limit.SESSIONS_PER_USER, reason, "TOO_MANY_SESSIONS", SESSIONS_RETRY_MILLIS);
        }
        if (isResume && (userWaitMillis == 0 || addressWaitMillis == 0)) {
            // Whichever is left pays, so that a flood of resumes uses up both.
            Allowance payer = userWaitMillis > 0 ? allowances.ofAddress(address) : allowances.ofUser(frame.userId());
            payer.charge(Cost.LOGIN + tokenCheckCost);
            return null;
        }
        if (userWaitMillis > 0) {
            return userRefusal(userWaitMillis);
        }
        String reason = "too many logins from this address have failed: try again later";
        return new Refusal(Limit.WORK_PER_ADDRESS, reason, "TOO_MUCH_WORK", addressWaitMillis);
    }

    /**
     * Charges for a frame that came without a login, and was none.
     *
     * @return for how long the next one waits
     */
    long paceStranger(String address, int cost) {
        TimeShare share = allowances.ofTraffic(address);
        share.charge(Cost.toMicros(cost));
        return Math.min(share.waitMillis(), Allowance.DELAY_MILLIS_MAX);
    }

    /** The token of a login has been checked. */
    void chargeLogin(String userId, int frameLength, String address, boolean isAccepted) {
        int cost = tokenCheckCost + Cost.ofBytesIn(frameLength);
        if (isAccepted) {
            allowances.ofUser(userId).charge(Cost.LOGIN + cost);
        } else {
            allowances.ofAddress(address).charge(cost);
        }
    }
}
