// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Asks the shards whether this client still has its locks, and extends the {@link Validity} of each confirmed grant
 * (protocol/sessions.md#heartbeats). Heartbeats normally provide that confirmation, so these queries are only a fallback. Confined to the
 * event loop.
 */
final class GrantConfirmer {
    /** A pending {@code getLock} request. {@code done} completes when its reply has been applied to the validities. */
    private record Query(Requests.Request request, CompletableFuture<?> done) {}

    /**
     * If the client has more grants than this in a channel, it queries the whole channel with one request, to stay within the rate limit.
     */
    private static final int SINGLE_QUERIES_MAX = 8;

    private final SessionLocks locks;
    private final Requests requests;

    /** The pending queries, by the lock or channel that they ask about. */
    private final Map<LockRef, Query> queries = new HashMap<>();

    GrantConfirmer(SessionLocks locks, Requests requests) {
        this.locks = locks;
        this.requests = requests;
    }

    /**
     * Asks the shard whether this client still owns the lock, and updates the lock's validity from the reply.
     *
     * @param sendNumber a pending query is reused if it is still unsent, or was sent after the request with this number
     */
    CompletableFuture<?> confirm(LockRef lock, long sendNumber) {
        LockRef channel = lock.ofChannel();
        for (LockRef subject : List.of(channel, lock)) {
            Query pending = queries.get(subject);
            if (pending != null && (!pending.request.wasSent() || pending.request.sendNumber() > sendNumber)) {
                return pending.done;
            }
        }
        long validities =
                locks.grantedIn(channel).limit(SINGLE_QUERIES_MAX + 1L).count();
        return query(validities > SINGLE_QUERIES_MAX ? channel : lock);
    }

    private CompletableFuture<?> query(LockRef subject) {
        Map<String, Object> fields = subject.channelFields();
        if (!subject.lockName().isEmpty()) {
            fields.put("only", subject.lockName());
        }
        Requests.Request request = requests.start(Requests.Purpose.KEEPS_LOCK, "getLock", fields);
        CompletableFuture<Void> done = request.thenAccept(
                        reply -> locksOf(subject).forEach(each -> compare(each, request, reply)))
                .exceptionallyCompose(_ -> confirmByTickets(subject))
                .whenComplete((_, _) -> locksOf(subject).forEach(locks::checkValidity));
        Query query = new Query(request, done);
        queries.put(subject, query);
        var _ = done.whenComplete((_, _) -> queries.remove(subject, query));
        return done;
    }

    private Stream<LockTurns> locksOf(LockRef subject) {
        return subject.lockName().isEmpty() ? locks.grantedIn(subject).toList().stream() : locks.find(subject).stream();
    }

    /** Updates a lock's validity from a {@code getLock} reply. A shared lock has several owners, so ours is found by its token. */
    private static void compare(LockTurns lock, Requests.Request request, Frame reply) {
        lock.validity().ifPresent(validity -> {
            List<Frame> grants = reply.objects("locks").stream()
                    .filter(row -> row.text("lockName").equals(lock.lock().lockName()))
                    .flatMap(row -> Stream.concat(Stream.of(row), row.objects("holders").stream()))
                    .filter(owner -> owner.number("fencingToken") == validity.fencingToken())
                    .toList();
            grants.stream().findFirst().ifPresent(grant -> validity.latestEnd().onQueried(request, grant));
            if (grants.stream().anyMatch(owner -> owner.flag("ownerOnline") || owner.flag("online"))) {
                validity.confirm(request.sentMillis());
            } else if (grants.isEmpty() && validity.needsRecheck()) {
                lock.lose(validity.fencingToken(), Validity.Loss.SESSION_LOST);
            }
            if (!grants.isEmpty()) {
                var _ = lock.refineEnd();
            }
        });
    }

    /**
     * The fallback if {@code getLock} fails, for example because the login token does not allow listing locks. Only an owner gets a ticket,
     * so a successful {@code getTicket} also confirms the lock.
     */
    private CompletableFuture<Void> confirmByTickets(LockRef subject) {
        return CompletableFuture.allOf(locksOf(subject)
                .flatMap(lock -> lock.validity().map(validity -> confirmByTicket(lock, validity)).stream())
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> confirmByTicket(LockTurns lock, Validity validity) {
        Requests.Request request = requests.start(
                Requests.Purpose.KEEPS_LOCK, "getTicket", lock.lock().grantFields(validity.fencingToken()));
        return request.thenAccept(reply -> {
            validity.confirm(request.sentMillis());
            validity.latestEnd().onQueried(request, reply);
            var _ = lock.refineEnd();
        });
    }
}
