// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.auth.Authenticator;
import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.auth.LoginRefusedException;
import io.rtmlocks.auth.TicketVerifier;
import io.rtmlocks.gateway.api.Backend;
import io.rtmlocks.gateway.api.CallId;
import io.rtmlocks.gateway.api.Problem;
import io.rtmlocks.gateway.api.SignOutService;
import io.rtmlocks.gateway.budget.Account;
import io.rtmlocks.gateway.budget.Cost;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.support.time.TimerWheel;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.jspecify.annotations.Nullable;

/** Connects the HTTP API to the shards, with the same checks as for the requests of sessions. Confined to the gateway's context. */
final class ApiBackend implements Backend {

    private final Authenticator authenticator;
    private final TicketVerifier tickets;
    private final Admission admission;
    private final ShardCalls calls;
    private final SignOuts signOuts;
    private final SignOutService signOutService;
    private final TimerWheel timers;
    private final int metadataBytesMax;

    ApiBackend(
            Authenticator authenticator,
            TicketVerifier tickets,
            Admission admission,
            ShardCalls calls,
            SignOuts signOuts,
            SignOutService signOutService,
            TimerWheel timers,
            int metadataBytesMax) {
        this.authenticator = authenticator;
        this.tickets = tickets;
        this.admission = admission;
        this.calls = calls;
        this.signOuts = signOuts;
        this.signOutService = signOutService;
        this.timers = timers;
        this.metadataBytesMax = metadataBytesMax;
    }

    @Override
    public Future<Access> authenticate(@Nullable String token, int bodyBytes) {
        return authenticator.authenticate(null, token).onSuccess(access -> chargeToken(access, bodyBytes));
    }

    /**
     * Charges for verifying the token, unless the user's requests are being refused. Otherwise retries would keep the user's allowance from
     * recovering. The flood limit bounds those retries instead.
     */
    private void chargeToken(Access access, int bodyBytes) {
        if (admission.refusalOf(accountOf(access)) == null) {
            admission.chargeToken(Backend.userOf(access), Cost.FRAME, bodyBytes);
        }
    }

    private Account accountOf(Access access) {
        return admission.accountOf(Backend.userOf(access));
    }

    /** @throws Problem unless the request is admitted */
    private void admit(Account user, Request request) {
        Admission.Refusal refusal = admission.refusalOf(user, request);
        if (refusal != null) {
            admission.onRefused(user, refusal);
            throw Problem.tooMuchWork(refusal.reason(), refusal.retryAfterMillis());
        }
    }

    @Override
    public void onResponse(Access access, int bodyBytes) {
        admission.charge(accountOf(access), Cost.ofBytesOut(bodyBytes));
    }

    @Override
    public Request authorize(Access access, Request request, @Nullable String ticket) {
        // The user may have been signed out since the token was checked.
        LoginRefusedException signedOut = signOuts.refusal(access);
        if (signedOut != null) {
            throw new Problem(signedOut.code(), signedOut.reason());
        }
        if (ticket != null) {
            // Verifying the ticket is the expensive part of the request, so admission comes first.
            admit(accountOf(access), request);
            admission.charge(accountOf(access), Cost.SIGNATURE);
        }
        Request allowed = access.authorize(request, ticket, tickets, timers.utcMillis());
        Reply refusal = Metadata.validate(allowed, metadataBytesMax);
        if (refusal != null) {
            throw Problem.of(allowed, refusal);
        }
        return allowed;
    }

    @Override
    public Future<Reply> call(Access access, CallId id, String userId, Request request) {
        Account user = accountOf(access);
        boolean isUnverified = request instanceof Request.OfLease && admission.refusalOf(user) != null;
        admit(user, request);
        int cost = Cost.REQUEST
                + Math.max(0, request.lockNames().size() - 1)
                + Cost.ofItems(Metadata.changesOf(request).size());
        return calls.call(id, userId, request, admission.begin(user, request, cost))
                .onComplete(outcome -> {
                    if (isUnverified && (outcome.failed() || outcome.result().rejection() != null)) {
                        accountOf(access).unverifiedLimit().charge(1);
                    }
                });
    }

    @Override
    public Future<?> signOut(String userId, long banSeconds, Revocation revocation, String remoteAddress) {
        Context context = Vertx.currentContext();
        return Future.future(result -> signOutService
                .signOut(userId, banSeconds, revocation, remoteAddress)
                .mapEmpty()
                .onComplete(done -> context.runOnContext(_ -> result.handle(done))));
    }

    @Override
    public void abandon(CallId id) {
        calls.abandon(id.caller());
    }
}
