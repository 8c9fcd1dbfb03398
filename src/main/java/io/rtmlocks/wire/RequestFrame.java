// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The frame with one request of a client.
 *
 * <p>{@link #read} checks the shape (an object, {@code op}, {@code id}); the rest is checked when it is asked for, in the
 * order of protocol.md §4: channel type, channel, lock name, other parameters.
 */
public final class RequestFrame {

    /** The largest integer that every client can hold exactly. */
    public static final long SAFE_INTEGER_MAX = (1L << 53) - 1;

    /** The most characters of a message, a note or a reason, which one person writes for another. */
    public static final int MESSAGE_LENGTH_MAX = 200;

    /** The highest {@code attempt} of a login. */
    public static final int LOGIN_ATTEMPT_MAX = 1_000;

    static final long TIMEOUT_MILLIS_MAX = 3_600_000;
    private static final long RELOAD_MILLIS_MAX = 60_000;
    private static final long HOLD_SECONDS_MAX = 31_536_000;
    static final long KEEP_SECONDS_MAX = 86_400;
    private static final long OWNERS_MAX = 1_000_000;
    private static final long NOTICE_SECONDS_MAX = 60;
    private static final int TOKEN_LENGTH_MAX = 8 * 1024;

    private final FrameFields fields;
    private final Operation operation;

    RequestFrame(FrameFields fields, Operation operation) {
        this.fields = fields;
        this.operation = operation;
    }

    /**
     * Reads a frame and checks its shape.
     *
     * @throws BadFrameException always a protocol violation
     */
    public static RequestFrame read(String text) throws BadFrameException {
        Map<String, Object> values = new HashMap<>();
        String reason = FrameReader.read(text, values);
        long id = values.get("id") instanceof Long number && number >= 1 && number <= SAFE_INTEGER_MAX ? number : 0;
        Operation operation = values.get("op") instanceof String op ? Operation.ofOp(op) : null;
        FrameFields fields = new FrameFields(values, id, operation);
        if (reason != null) {
            throw fields.malformed(reason);
        }
        if (operation == null) {
            throw fields.malformed("'op' is not a known operation");
        }
        if (id == 0 && operation != Operation.HEARTBEAT) {
            throw fields.wrongType("'id' must be an integer from 1 to 2^53-1", values.get("id"));
        }
        return new RequestFrame(fields, operation);
    }

    /** @return the number of the request; 0 for a heartbeat, which has none */
    public long id() {
        return fields.id();
    }

    public Operation operation() {
        return operation;
    }

    /** @return the user who logs in */
    public String userId() throws BadFrameException {
        return fields.legalName("userId", ErrorCode.USER_ID_NOT_LEGAL);
    }

    /** @return the login token, which may be as long as the frame; null when there is none */
    public @Nullable String token() throws BadFrameException {
        return fields.text("token");
    }

    /** @return the token of a session to come back to, null when there is none */
    public @Nullable String resumeToken() throws BadFrameException {
        return fields.text("resumeToken", TOKEN_LENGTH_MAX);
    }

    /** @return how many logins the client has sent with this resume token, 0 if it does not say */
    public int loginAttempt() throws BadFrameException {
        return (int) fields.number("attempt", 1, LOGIN_ATTEMPT_MAX);
    }

    /** Whether a login says that its session owns locks or waits for some. */
    public boolean isUrgent() throws BadFrameException {
        return fields.flag("urgent", false);
    }

    public LoginOptions loginOptions() throws BadFrameException {
        return new LoginOptions(
                (int) fields.number("reloadMs", 0, RELOAD_MILLIS_MAX),
                fields.flag("announcesLeave", false),
                fields.flag("withHeld", false));
    }

    /** @return the ticket of the user in whose name a storage is written to, null when there is none */
    public @Nullable String ticket() throws BadFrameException {
        return fields.text("ticket", TOKEN_LENGTH_MAX);
    }

    /** @return the number of the heartbeat that the client acknowledges */
    public long heartbeatNumber() throws BadFrameException {
        if (!fields.has("n")) {
            throw fields.malformed("'n' is missing");
        }
        return fields.number("n", 0, SAFE_INTEGER_MAX);
    }

    /** @return whether the user sees the page that acknowledges the heartbeat */
    public boolean isVisible() throws BadFrameException {
        return fields.flag("visible", false);
    }

    /** @return how many locks the request is about, for rate limits: at least 1 */
    public int lockCount() {
        return fields.get("lockNames") instanceof List<?> list ? Math.max(1, list.size()) : 1;
    }

    /** How many items of storage the frame names, whether or not they are valid. */
    public int itemCount() {
        return (fields.get("data") instanceof List<?> data ? data.size() : 0)
                + (fields.get("storage") instanceof List<?> committed ? committed.size() : 0);
    }

    public boolean has(String field) {
        return fields.has(field);
    }

    /** @return the channel, its type checked before its name */
    public ChannelKey channel() throws BadFrameException {
        return new ChannelKey(fields.channelType(), fields.legalName("channel", ErrorCode.CHANNEL_NOT_LEGAL));
    }

    /**
     * The request for the shard of the channel.
     *
     * @throws BadFrameException for the first thing that is wrong with it
     * @throws IllegalStateException for an operation that concerns no channel
     */
    public Request toRequest() throws BadFrameException {
        ChannelKey channel = channel();
        return switch (operation) {
            case SUBSCRIBE -> subscribe(channel);
            case UNSUBSCRIBE -> new Request.Unsubscribe(channel);
            case SET_LOCK -> set(channel);
            case ACQUIRE_LOCK -> acquire(channel);
            case ASK_FOR_LOCK -> new Request.AskForLock(channel, lockName(), fields.message("message"));
            case CANCEL_ACQUIRE -> new Request.CancelAcquire(channel, lockName(), acquireId());
            case CHANGE_WAIT -> new Request.ChangeWait(channel, lockName(), acquireId(), takeOver());
            case RELEASE_LOCK -> release(channel);
            case COMMIT_LOCK -> commit(channel);
            case REVOKE_LOCK ->
                new Request.RevokeLock(
                        channel,
                        lockName(),
                        fields.identifier("owner", Integer.MAX_VALUE),
                        new Revocation("", fields.message("reason")));
            case REMOVE_LOCK -> new Request.RemoveLock(channel, lockName(), fields.flag("onlyIfFree", false));
            case GET_LOCK ->
                new Request.GetLock(
                        channel,
                        fields.flag("withQueue", false),
                        "",
                        0,
                        fields.has("only") ? fields.legalName("only", ErrorCode.LOCK_NAME_NOT_LEGAL) : "");
            case GET_TICKET -> new Request.GetLock(channel, false, lockName(), fencingToken());
            case GET_METADATA -> new Request.GetMetadata(channel);
            case SET_METADATA, UPDATE_METADATA, REMOVE_METADATA -> write(channel);
            case LOGIN, LOGOUT, RENEW_TOKEN, PING, HEARTBEAT ->
                throw new IllegalStateException(operation + " concerns no channel");
        };
    }

    private Request subscribe(ChannelKey channel) throws BadFrameException {
        Request request = new Request.Subscribe(
                channel,
                fields.flag("withLock", true),
                fields.flag("withStorage", false),
                fields.flag("withQueue", false));
        fields.flag("compact", false);
        return request;
    }

    /** @return whether a request to subscribe, which {@link #toRequest} has checked, asks for compact events */
    public boolean isCompact() {
        return Boolean.TRUE.equals(fields.get("compact"));
    }

    private Request set(ChannelKey channel) throws BadFrameException {
        String lockName = lockName();
        long ttlSeconds = ttlSeconds();
        String ifExists = fields.word("ifExists", "error", "keep", "update");
        return new Request.SetLock(
                channel,
                lockName,
                ttlSeconds,
                "keep".equals(ifExists),
                "update".equals(ifExists),
                fields.limit("maxHoldSeconds", 0, HOLD_SECONDS_MAX),
                fields.limit("maxHolders", 0, OWNERS_MAX),
                -fields.choice("renewable"));
    }

    private Request acquire(ChannelKey channel) throws BadFrameException {
        List<String> lockNames = lockNames();
        return new Request.AcquireLock(
                channel,
                lockNames.isEmpty() ? lockName() : lockNames.get(0),
                lockNames,
                grantTerms(),
                new Request.WaitTerms(
                        fields.flag("retry", false),
                        fields.number("timeoutMs", 1, TIMEOUT_MILLIS_MAX),
                        fields.flag("withPosition", false)),
                new Request.NewLock(
                        fields.flag("create", false), ttlSeconds(), fields.number("maxHolders", 0, OWNERS_MAX)),
                takeOverOfAcquire());
    }

    private boolean isShared() throws BadFrameException {
        return fields.word("mode", "exclusive", "shared").equals("shared");
    }

    /** @return null when the request takes nothing over */
    Request.@Nullable TakeOverTerms takeOver() throws BadFrameException {
        if (!fields.has("takeOver")) {
            return null;
        }
        FrameFields takeOver =
                fields.object(fields.get("takeOver"), "'takeOver' must be an object {noticeSeconds?, reason?}");
        return new Request.TakeOverTerms(
                takeOver.number("noticeSeconds", 0, NOTICE_SECONDS_MAX),
                takeOver.message("reason"),
                takeOver.flag("own", false));
    }

    private Request.@Nullable TakeOverTerms takeOverOfAcquire() throws BadFrameException {
        Request.TakeOverTerms terms = takeOver();
        if (terms != null && (isShared() || !lockNames().isEmpty())) {
            throw fields.refused("'takeOver' cannot be used with several locks or with the mode \"shared\"");
        }
        if (terms != null && terms.noticeSeconds() > 0 && !fields.flag("retry", false)) {
            throw fields.refused("'noticeSeconds' requires 'retry', because the request has to wait");
        }
        return terms;
    }

    /** Only an exclusive lock can outlive its session, and only for one of the two reasons. */
    private GrantTerms grantTerms() throws BadFrameException {
        boolean isShared = isShared();
        long maxHoldSeconds = fields.number("maxHoldSeconds", 1, HOLD_SECONDS_MAX);
        boolean withWaiters = fields.flag("withWaiters", false);
        long keepSeconds = fields.number("keepSeconds", 1, KEEP_SECONDS_MAX);
        long minHoldSeconds = fields.number("minHoldSeconds", 1, KEEP_SECONDS_MAX);
        if (keepSeconds > 0 && minHoldSeconds > 0) {
            throw fields.refused("'keepSeconds' and 'minHoldSeconds' cannot be used together");
        }
        if (keepSeconds + minHoldSeconds > 0 && isShared) {
            String field = keepSeconds > 0 ? "keepSeconds" : "minHoldSeconds";
            throw fields.refused("'" + field + "' cannot be used with the mode \"shared\"");
        }
        String note = fields.text("note", MESSAGE_LENGTH_MAX);
        boolean keepsTimes = !fields.flag("renew", true);
        return new GrantTerms(
                isShared, maxHoldSeconds, withWaiters, keepSeconds, minHoldSeconds, note, keepsTimes, null, null);
    }

    /** @return the list of locks of a request that may have a fencing token instead */
    private List<String> ownedLockNames() throws BadFrameException {
        List<String> lockNames = lockNames();
        if (!lockNames.isEmpty() && fields.has("fencingToken")) {
            throw fields.refused("'fencingToken' can be used with 'lockName', but not with 'lockNames'");
        }
        return lockNames;
    }

    private Request commit(ChannelKey channel) throws BadFrameException {
        List<String> lockNames = ownedLockNames();
        String lockName = lockNames.isEmpty() ? lockName() : lockNames.get(0);
        return new Request.CommitLock(channel, lockName, fencingToken(), lockNames, new StorageFields(fields).commit());
    }

    private Request release(ChannelKey channel) throws BadFrameException {
        List<String> lockNames = ownedLockNames();
        String to = fields.has("to") ? fields.legalName("to", ErrorCode.MALFORMED) : "";
        if (!lockNames.isEmpty() && !to.isEmpty()) {
            throw fields.refused("'to' can be used with 'lockName', but not with 'lockNames'");
        }
        String lockName = lockNames.isEmpty() ? lockName() : lockNames.get(0);
        boolean keep = fields.flag("keep", false);
        return new Request.ReleaseLock(channel, lockName, fencingToken(), lockNames, to, keep, acquireId());
    }

    /** @return the list of locks, empty when the request has none */
    private List<String> lockNames() throws BadFrameException {
        if (!fields.has("lockNames")) {
            return List.of();
        }
        if (fields.has("lockName")) {
            throw fields.refused("'lockName' and 'lockNames' cannot be used together");
        }
        return fields.lockNames("lockNames");
    }

    private Request write(ChannelKey channel) throws BadFrameException {
        boolean isGuarded = fields.has("lockName");
        if (fields.has("lockNames")) {
            throw fields.refused("a write can be guarded by only one lock: use 'lockName' instead of 'lockNames'");
        }
        if (isGuarded && ticket() != null) {
            throw fields.refused("'lockName' and 'ticket' cannot be used together in a write");
        }
        String guardLockName = isGuarded ? lockName() : "";
        if (!isGuarded && fields.has("fencingToken")) {
            throw fields.refused("'fencingToken' requires 'lockName'");
        }
        boolean isRemoval = operation == Operation.REMOVE_METADATA;
        StorageFields storage = new StorageFields(fields);
        return new Request.WriteMetadata(
                channel,
                operation,
                isRemoval && !fields.has("data") ? null : storage.changes("data", isRemoval),
                storage.majorRevision(),
                new Request.LockGuard(guardLockName, fencingToken(), isShared(), ""));
    }

    private String lockName() throws BadFrameException {
        return fields.legalName("lockName", ErrorCode.LOCK_NAME_NOT_LEGAL);
    }

    private long ttlSeconds() throws BadFrameException {
        return fields.limit("ttl", -SAFE_INTEGER_MAX, SAFE_INTEGER_MAX);
    }

    private long acquireId() throws BadFrameException {
        return fields.number("acquireId", 1, SAFE_INTEGER_MAX);
    }

    private long fencingToken() throws BadFrameException {
        return fields.fencingToken();
    }
}
