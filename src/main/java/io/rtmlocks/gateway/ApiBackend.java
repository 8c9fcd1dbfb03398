// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.api.Backend;
import io.rtmlocks.api.Problem;
import io.rtmlocks.api.SignOutService;
import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.auth.LoginRefusedException;
import io.rtmlocks.auth.TicketVerifier;
import io.rtmlocks.budget.Allowance;
import io.rtmlocks.budget.Cost;
import io.rtmlocks.lock.Caller;
import io.rtmlocks.lock.Metadata;
import io.rtmlocks.lock.Reply;
import io.rtmlocks.lock.Request;
import io.rtmlocks.lock.Revocation;
import io.rtmlocks.telemetry.Limit;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.jspecify.annotations.Nullable;

/** Gives the HTTP API the checks that the requests of sessions get, and the way to the shards. Confined to the gateway's context. */
final class ApiBackend implements Backend {

    private final Gateway gateway;
    private final TicketVerifier tickets;
    private final SignOutService signOuts;
    private final int tokenCheckCost;

    ApiBackend(Gateway gateway, TicketVerifier tickets, SignOutService signOuts) {
        this.gateway = gateway;
        this.tickets = tickets;
        this.signOuts = signOuts;
        this.tokenCheckCost = Cost.ofTokenCheck(gateway.config().auth());
    }

    @Override
    public Future<Access> admit(@Nullable String token, String remoteAddress, int bodyBytes, boolean isVital) {
        Allowance address = gateway.allowances().ofAddress(remoteAddress);
        long waitMillis = address.retryAfterMillis();
        if (waitMillis > 0) {
            gateway.meters().limitExceeded(Limit.WORK_PER_ADDRESS);
            return Future.failedFuture(
                    Problem.tooMuchWork("too many tokens from this address were refused: try again later", waitMillis));
        }
        int cost = Cost.REQUEST + tokenCheckCost + Cost.ofBytesIn(bodyBytes);
        return gateway.authenticator()
                .authenticate(null, token)
                .onFailure(refusal -> address.charge(cost))
                .compose(access -> draw(access, cost, isVital));
    }

    private Future<Access> draw(Access access, int cost, boolean isVital) {
        Allowance allowance = allowanceOf(access);
        long turnMillis = allowance.pace(cost, isVital ? cost : Cost.FRAME + tokenCheckCost);
        long waitMillis = isVital ? 0 : allowance.draw(cost);
        if (isVital) {
            allowance.charge(cost);
        }
        Future<Void> turn = turnMillis == 0
                ? Future.succeededFuture()
                : Future.future(due -> gateway.timers().after(turnMillis, due::complete));
        if (waitMillis == 0) {
            return turn.map(access);
        }
        gateway.meters().limitExceeded(Limit.WORK_PER_USER);
        String reason = "your requests together have exceeded limits.workPerSecond: send fewer";
        return turn.compose(v -> Future.failedFuture(Problem.tooMuchWork(reason, waitMillis)));
    }

    private Allowance allowanceOf(Access access) {
        return gateway.allowances().ofUser(Backend.userOf(access));
    }

    @Override
    public void onResponse(Access access, int bodyBytes) {
        allowanceOf(access).settle(Cost.ofBytesOut(bodyBytes));
    }

    @Override
    public Request authorize(Access access, Request request, @Nullable String ticket) {
        // The request may have waited since its token was checked.
        LoginRefusedException signedOut = gateway.signOuts().refusal(access);
        if (signedOut != null) {
            throw new Problem(signedOut.code(), signedOut.reason());
        }
        int sizeCost = Math.max(1, request.lockNames().size())
                + Cost.ofItems(Metadata.changesOf(request).size());
        allowanceOf(access).charge(sizeCost + (ticket == null ? 0 : Cost.SIGNATURE));
        Request allowed =
                access.authorize(request, ticket, tickets, gateway.timers().utcMillis());
        Reply refusal = Metadata.validate(allowed, gateway.config().lockTable().metadataBytesMax());
        if (refusal != null) {
            throw Problem.of(allowed, refusal);
        }
        return allowed;
    }

    @Override
    public Future<Reply> call(Caller caller, String userId, Request request, boolean hasKey) {
        return gateway.calls().call(caller, userId, request, hasKey);
    }

    @Override
    public Future<?> signOut(String userId, long banSeconds, Revocation revocation, String remoteAddress) {
        Context context = Vertx.currentContext();
        return Future.future(result -> signOuts.signOut(userId, banSeconds, revocation, remoteAddress)
                .mapEmpty()
                .onComplete(done -> context.runOnContext(v -> result.handle(done))));
    }

    @Override
    public void abandon(Caller caller) {
        gateway.calls().abandon(caller);
    }
}
