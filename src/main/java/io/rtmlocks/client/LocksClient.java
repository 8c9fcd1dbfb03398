// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A session with the lock service, over as many connections as it takes.
 *
 * <pre>{@code
 * try (LocksClient client = LocksClient.connect("ws://localhost:8080/rtm", "backup", null);
 *         Grant grant = client.acquire("nightly", "backup", AcquireOptions.CREATE)) {
 *     backUp(grant.token());
 * }
 * }</pre>
 *
 * <p>The service sees a client as one owner: calls of one client for the same lock take turns. All methods are thread-safe. Methods
 * that end with {@code Async} do not block; the dependent stages of their futures run on a thread of the client, or on the calling thread.
 */
public final class LocksClient implements AutoCloseable {
    /** The client has methods for these, or does them by itself. */
    private static final Set<String> OWN_OPERATIONS = Set.of(
            "login",
            "logout",
            "heartbeat",
            "renewToken",
            "subscribe",
            "unsubscribe",
            "acquireLock",
            "cancelAcquire",
            "changeWait",
            "releaseLock");

    private final SessionProtocol session;
    private final String channelType;

    LocksClient(SessionProtocol session, String channelType) {
        this.session = session;
        this.channelType = channelType;
    }

    /**
     * Connects and logs in.
     *
     * @param url a node, such as {@code ws://localhost:8080/rtm}
     * @param token the login token, or null for a service that needs none
     * @throws LocksException if the service refuses the login, or does not reply within 10 seconds
     */
    public static LocksClient connect(String url, String userId, @Nullable String token) {
        return builder(url, userId).token(token).connect();
    }

    /** For several nodes, tokens that expire, and other options. */
    public static ClientBuilder builder(String url, String userId) {
        return new ClientBuilder(userId).url(url);
    }

    void awaitLogin() {
        await(session.awaitLogin());
    }

    /**
     * Acquires a lock. Waits until it is free, also while there is no connection.
     *
     * @throws LocksException if the service refuses the request, or the time limit of the options is over
     */
    public Grant acquire(String channel, String lockName, AcquireOptions options) throws InterruptedException {
        return interruptibly(acquireAsync(channel, lockName, options));
    }

    private static <T> T interruptibly(CompletableFuture<T> result) throws InterruptedException {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw failure(e);
        } catch (InterruptedException e) {
            result.cancel(true);
            throw e;
        }
    }

    /**
     * Acquires a lock if nobody else has it, or gets it within the time limit of the options.
     *
     * @return nothing if another client has the lock, or another call of this one
     * @throws LocksException if the service refuses the request, or does not reply in time: its message says why
     */
    public Optional<Grant> tryAcquire(String channel, String lockName, AcquireOptions options)
            throws InterruptedException {
        Duration timeout = options.timeout();
        boolean isWaiting = timeout != null && timeout.toMillis() > 0;
        try {
            return Optional.of(interruptibly(start(channel, lockName, options, isWaiting)));
        } catch (LocksException e) {
            if (e.code() == LocksException.NOT_ACQUIRED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** As {@link #acquire}. Cancel the future to end the wait. */
    public CompletableFuture<Grant> acquireAsync(String channel, String lockName, AcquireOptions options) {
        return start(channel, lockName, options, true);
    }

    /** As {@link #acquireAsync}, but fails at once, with {@code BUSY}, if another client has the lock. */
    public CompletableFuture<Grant> tryAcquireAsync(String channel, String lockName, AcquireOptions options) {
        return start(channel, lockName, options, false);
    }

    private CompletableFuture<Grant> start(String channel, String lockName, AcquireOptions options, boolean isWaiting) {
        List<LockRef> lock = List.of(new LockRef(channelType, channel, lockName));
        return new AcquireCall(session.locks(), lock, false, options, isWaiting)
                .submit(list -> list.grants().get(0));
    }

    /**
     * Acquires several locks of a channel in one step: all or none. So two such calls never wait for each other, in whatever order they
     * name their locks. Cancel the future to end the wait.
     */
    public CompletableFuture<GrantList> acquireAllAsync(
            String channel, Collection<String> lockNames, AcquireOptions options) {
        if (lockNames.isEmpty()) {
            throw new IllegalArgumentException("no names of locks");
        }
        List<LockRef> locks = lockNames.stream()
                .distinct()
                .sorted()
                .map(name -> new LockRef(channelType, channel, name))
                .toList();
        return new AcquireCall(session.locks(), locks, true, options, true).submit(Function.identity());
    }

    /** As {@link #acquireAllAsync}, and waits. */
    public GrantList acquireAll(String channel, Collection<String> lockNames, AcquireOptions options)
            throws InterruptedException {
        return interruptibly(acquireAllAsync(channel, lockNames, options));
    }

    /**
     * Sends a message to the owner of a lock for which this client waits. It replaces the previous message, and everybody who sees the
     * queue can read it.
     *
     * @param message at most 200 characters
     * @throws LocksException with the detail {@code NOT_WAITING} if this client does not wait for the lock
     */
    public void askForLock(String channel, String lockName, String message) {
        await(request("askForLock", Map.of("channel", channel, "lockName", lockName, "message", message)));
    }

    /**
     * Turns the call of this client that waits for a lock into a {@linkplain AcquireOptions#takeOver take-over}. That call gets the grant.
     * A second promotion replaces the terms of the first, but never lengthens the notice.
     *
     * <p>Nodes of an earlier release cannot change a wait. There the call leaves the queue and asks again, and fails if that is refused.
     *
     * @throws LocksException if the service refuses: the call then keeps its place. The detail is {@code NOT_WAITING} if no call waits for
     *     the lock, and {@code OTHER_MODE} if it waits to share the lock, or for several
     */
    public void promoteWait(String channel, String lockName, Duration notice, String reason) {
        await(promoteWaitAsync(channel, lockName, notice, reason));
    }

    /** As {@link #promoteWait}, without blocking. */
    public CompletableFuture<Void> promoteWaitAsync(String channel, String lockName, Duration notice, String reason) {
        return changeWait(channel, lockName, AcquireOptions.EXISTING.takeOver(notice, reason));
    }

    /**
     * Withdraws the take-over of a call that waits. The call returns to the place that its arrival gave it; on nodes of an earlier release,
     * to the end of the queue.
     *
     * @throws LocksException with the detail {@code NOT_WAITING} if no call waits for the lock
     */
    public void demoteWait(String channel, String lockName) {
        await(demoteWaitAsync(channel, lockName));
    }

    /** As {@link #demoteWait}, without blocking. */
    public CompletableFuture<Void> demoteWaitAsync(String channel, String lockName) {
        return changeWait(channel, lockName, AcquireOptions.EXISTING);
    }

    private CompletableFuture<Void> changeWait(String channel, String lockName, AcquireOptions terms) {
        LockRef lock = new LockRef(channelType, channel, lockName);
        return session.locks().scheduler().submit(() -> session.locks().changeWait(lock, terms));
    }

    /** The listener gets all locks of the channel first, then each change. */
    public Subscription subscribe(String channel, Consumer<Frame> listener) {
        return subscribe(channel, EnumSet.of(EventKind.LOCK), listener);
    }

    /**
     * Calls the listener with the events of a channel, one after the other. After a broken connection it gets the present state again.
     *
     * @throws LocksException if the service refuses the subscription, or does not reply
     */
    public Subscription subscribe(String channel, Set<EventKind> kinds, Consumer<Frame> listener) {
        return await(session.listeners().subscribe(channel(channel), kinds, listener));
    }

    /** The storage of a channel. */
    public ChannelStorage storage(String channel) {
        return new ChannelStorage(session.locks(), channel(channel));
    }

    private LockRef channel(String channel) {
        return new LockRef(channelType, channel, "");
    }

    /**
     * Any other operation of protocol.md, such as {@code setLock}, {@code getLock} or {@code revokeLock}.
     *
     * @param fields without {@code id} and {@code op}
     * @return the reply; fails with a {@link LocksException}
     */
    public CompletableFuture<Frame> request(String operation, Map<String, ?> fields) {
        if (OWN_OPERATIONS.contains(operation)) {
            throw new IllegalArgumentException(operation + ": use the methods of LocksClient and Grant");
        }
        Map<String, Object> all = new LinkedHashMap<>(Map.of("channelType", channelType));
        all.putAll(fields);
        return session.locks().request(operation, all);
    }

    /** Releases all locks and ends the session. Waits a few seconds for the reply of the service. */
    @Override
    public void close() {
        await(closeAsync());
    }

    /** As {@link #close}, without blocking. */
    public CompletableFuture<Void> closeAsync() {
        return session.close();
    }

    /** Waits for a result that has a time limit. */
    static <T> T await(CompletableFuture<T> result) {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw failure(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocksException(
                    "wait", LocksException.OUTCOME_UNKNOWN, "the thread was interrupted", "INTERRUPTED");
        }
    }

    /** The failure with the stack of the caller: that of the event loop would not help. */
    private static LocksException failure(ExecutionException e) {
        Throwable cause = e.getCause();
        if (cause instanceof LocksException refusal) {
            return refusal.copy();
        }
        throw new IllegalStateException(cause);
    }
}
