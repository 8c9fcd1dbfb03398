// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.version.FormatVersion;
import org.jspecify.annotations.Nullable;

/**
 * The session of a {@link Call}. It has one request, and is online only while somebody waits for the reply.
 *
 * <pre>
 * session   | input                        | next state | effects
 * ----------+------------------------------+------------+----------------------------------------------------
 * any       | a read                       | the same   | reply
 * unknown   | a request                    | ANSWERED   | reply, and what the request does
 * unknown   | no room, or a blocked user   | unknown    | rejected
 * unknown   | an acquire that has to wait  | WAITING    |
 * WAITING   | its wait ends                | ANSWERED   | reply
 * WAITING   | another attempt              | WAITING    | the gateway of the former attempt is told
 * WAITING   | offline, the present attempt | AWAY       | the wait keeps its place for the ttl, passed over
 * AWAY      | another attempt              | WAITING    |
 * AWAY      | its wait ends                | ANSWERED   | reply, for which nobody waits
 * ANSWERED  | another attempt              | ANSWERED   | the same reply; for a lease, what holds now
 * ANSWERED  | retention time has passed    | unknown    | (only without locks)
 * known     | another request              | the same   | rejected: id reused
 * known     | logout, the present attempt  | ANSWERED   | its wait or its lease ends
 * </pre>
 */
final class Calls {

    private final Command.ClientRequest command;
    private final Caller caller;
    private final Call call;
    private final UserBlocks blocks;
    private final ApplyContext context;

    Calls(Command.ClientRequest command, Call call, UserBlocks blocks, ApplyContext context) {
        this.command = command;
        this.caller = command.caller();
        this.call = call;
        this.blocks = blocks;
        this.context = context;
    }

    void execute() {
        Request request = command.request();
        Session known = command.isReadOnly() ? null : context.sessions.get(caller.sessionId());
        if (known == null || (known.isCall() && isUnused(known) && known.userId.equals(call.userId()))) {
            begin(known);
            return;
        }
        Snapshot.CachedReply cached = known.isCall() ? known.replyCache.get(caller.requestId()) : null;
        if (cached != null) {
            send(new Leases(context).repeat(request, known, cached.stampedReply()));
        } else if (known.isCall() && known.waiterOf(caller.requestId()) != null) {
            run(known);
        } else {
            refuse(Rejection.of(
                    Rejection.Kind.ID_REUSED,
                    "this idempotency key was already used for a different request: use a new key"));
        }
    }

    /** A logout makes the table forget the reply before the session. */
    private static boolean isUnused(Session session) {
        return session.waiters.isEmpty() && session.replyCache.highestCachedRequestId() == 0;
    }

    /** A refusal at this point is not remembered, so a retry with the same key can succeed. */
    private void begin(@Nullable Session known) {
        Request request = command.request();
        Session visitor = context.sessions.unregistered(caller, call);
        Rejection noRoom = StateAdmission.check(request, visitor, context);
        if (command.isReadOnly()) {
            new RequestExecution(visitor, context).execute(request);
        } else if (blocks.refuses(call, context.moment.utcMillis())) {
            refuse(Rejection.of(Rejection.Kind.FORBIDDEN, "the user '" + call.userId() + "' has been signed out"));
        } else if (isTakerBanned(request)) {
            refuse(Rejection.of(Rejection.Kind.FORBIDDEN, "the user who takes this lease has been banned"));
        } else if (noRoom != null) {
            refuse(noRoom);
        } else if (known != null || StateAdmission.admitsSession(call.userId(), context.sessions, context.ledger)) {
            run(known == null ? addSession() : known);
        } else if (Demand.of(request, Demand.Holdings.NONE) != Demand.GROWTH) {
            runWithoutRoom(visitor);
        } else {
            refuse(context.ledger.isAtShare(call.userId()) ? Rejection.shareFull() : Rejection.stateFull());
        }
    }

    /** Its gateway may not have heard of the ban yet. */
    private boolean isTakerBanned(Request request) {
        Lease lease =
                request instanceof Request.AcquireLock acquire ? acquire.terms().lease() : null;
        return lease != null
                && context.knows(FormatVersion.TAKER_EVICTION)
                && blocks.bans(lease.takenBy(), context.moment.utcMillis());
    }

    private Session addSession() {
        return context.sessions.add(caller.sessionId(), call.userId(), caller.epoch(), call.gateway());
    }

    private void run(Session session) {
        context.sessions.beginAttempt(session, caller.epoch(), call, context);
        new RequestExecution(session, context).execute(command.request());
        if (session.waiters.isEmpty()) {
            context.sessions.goOffline(session, context);
        }
    }

    /** The reply is kept only if the request has freed something, which bounds the sessions of a table that is full. */
    private void runWithoutRoom(Session visitor) {
        new RequestExecution(visitor, context).execute(command.request());
        if (context.effects.size() > 1) {
            Effect.Replied reply = (Effect.Replied) context.effects.stream()
                    .filter(effect -> effect instanceof Effect.Replied
                            && effect.sessionId().equals(visitor.id))
                    .findFirst()
                    .orElseThrow();
            Session session = addSession();
            context.sessions.beginAttempt(session, caller.epoch(), call, context);
            context.cacheReply(session, reply.stampedReply());
            context.sessions.goOffline(session, context);
        }
    }

    /** Takes the place of {@link #execute} for a command that throws. A retry gets no reply, because its outcome may be another. */
    void skip() {
        if (context.sessions.get(caller.sessionId()) == null) {
            refuse(Rejection.internalError(true));
        }
    }

    private void refuse(Rejection rejection) {
        send(context.stamp(Reply.Rejected.of(command.request(), rejection)));
    }

    private void send(StampedReply reply) {
        context.effects.add(new Effect.Replied(call.gateway(), caller.sessionId(), caller.requestId(), false, reply));
    }
}
