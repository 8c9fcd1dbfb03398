// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Commit;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a request to the HTTP API, from its URL and its body. Those that the protocol has as well are checked by {@link
 * RequestFrame}, when they are asked for.
 */
public final class CallFields {

    private static final int LEASE_ID_LENGTH_MAX = 64;

    private final FrameFields fields;

    private CallFields(FrameFields fields) {
        this.fields = fields;
    }

    /**
     * @param body a JSON object, or empty
     * @param bodyFields those that the body may have
     */
    public static CallFields read(String body, List<String> bodyFields, Map<String, Object> urlFields)
            throws BadFrameException {
        Map<String, Object> values = new HashMap<>();
        FrameFields fields = new FrameFields(values, 0, null);
        String problem = body.isBlank() ? null : FrameReader.read(body, values);
        if (problem != null) {
            throw fields.malformed(problem.replace("a frame", "the body").replace("the frame", "the body"));
        }
        for (String name : values.keySet()) {
            if (!bodyFields.contains(name)) {
                throw fields.malformed(
                        "the body has the unknown field '" + name + "'; this operation takes " + bodyFields);
            }
        }
        values.putAll(urlFields);
        return new CallFields(fields);
    }

    /** The same text for the same fields, whatever their order and the spaces between them, and another text for any others. */
    public String content() {
        StringBuilder text = new StringBuilder();
        describe(fields.values(), text);
        return text.toString();
    }

    private static void describe(Object value, StringBuilder text) {
        if (value instanceof Map<?, ?> object) {
            text.append('{');
            new TreeMap<>(object).forEach((name, each) -> describe(List.of(name, each), text));
            text.append('}');
        } else if (value instanceof List<?> list) {
            text.append('[');
            list.forEach(each -> describe(each, text));
            text.append(']');
        } else {
            String plain = UnicodeText.wellFormed(value.toString());
            text.append(plain.length()).append(':').append(plain);
        }
    }

    /** What nodes of format 15 take for the content. The lists ["a", "b"] and ["a, b"] have the same. */
    public String format15Content() {
        return new TreeMap<>(fields.values()).toString();
    }

    public boolean has(String field) {
        return fields.has(field);
    }

    /** Sets a default that differs from that of the protocol. */
    public void putIfAbsent(String field, Object value) {
        fields.values().putIfAbsent(field, value);
    }

    private RequestFrame as(Operation operation) {
        return new RequestFrame(fields, operation);
    }

    public Request toRequest(Operation operation) throws BadFrameException {
        return as(operation).toRequest();
    }

    /** An acquire with the terms of a lease. A list of one lock counts as that lock, so that it can take over. */
    public Request.AcquireLock toLease(String id, String takenBy) throws BadFrameException {
        Map<String, Object> values = new HashMap<>(fields.values());
        long waitMillis = fields.number("waitMs", 0, RequestFrame.TIMEOUT_MILLIS_MAX);
        values.put("retry", true);
        Request.TakeOverTerms takeOver = as(Operation.ACQUIRE_LOCK).takeOver();
        boolean isHandover = takeOver != null && takeOver.isOwn() && takeOver.noticeSeconds() == 0;
        if (isHandover && !"shared".equals(values.get("mode"))) {
            // Unlike a session, a lease can take a list of locks from its own user.
            values.remove("takeOver");
        }
        Request.AcquireLock plain = (Request.AcquireLock)
                new RequestFrame(new FrameFields(withoutListOfOne(values), 0, null), Operation.ACQUIRE_LOCK)
                        .toRequest();

        if (takeOver != null
                && takeOver.noticeSeconds() > 0
                && waitMillis <= SECONDS.toMillis(takeOver.noticeSeconds())) {
            throw fields.refused(
                    "'waitMs' must be longer than 'noticeSeconds', because the request has to wait for the notice");
        }
        Lease lease = new Lease(
                id,
                takenBy,
                Objects.requireNonNullElse(fields.identifier("ref", RequestFrame.MESSAGE_LENGTH_MAX), ""),
                Math.max(1, plain.lockNames().size()));
        return new Request.AcquireLock(
                plain.channel(),
                plain.lockName(),
                plain.lockNames(),
                plain.terms().asLease(leaseSeconds(), lease),
                new Request.WaitTerms(waitMillis > 0, waitMillis, false),
                plain.newLock(),
                takeOver);
    }

    private static Map<String, Object> withoutListOfOne(Map<String, Object> values) {
        if (values.get("lockNames") instanceof List<?> names && names.size() == 1 && !values.containsKey("lockName")) {
            values.remove("lockNames");
            values.put("lockName", names.get(0));
        }
        return values;
    }

    /** A lease outlives its caller, so it has the same limit as a lock that is kept. */
    public long leaseSeconds() throws BadFrameException {
        if (!fields.has("seconds")) {
            throw fields.refused("'seconds' is missing");
        }
        return fields.number("seconds", 1, RequestFrame.KEEP_SECONDS_MAX);
    }

    /** @return 0 for none */
    public long keepSeconds() throws BadFrameException {
        return fields.number("keepSeconds", 1, RequestFrame.KEEP_SECONDS_MAX);
    }

    public String leaseId() throws BadFrameException {
        return Objects.requireNonNullElse(fields.text("leaseId", LEASE_ID_LENGTH_MAX), "");
    }

    public Commit commit() throws BadFrameException {
        return new StorageFields(fields).commit();
    }

    public ChannelKey channel() throws BadFrameException {
        return as(Operation.GET_LOCK).channel();
    }

    public String lockName() throws BadFrameException {
        return lockName("lockName");
    }

    public String lockName(String field) throws BadFrameException {
        return fields.legalName(field, ErrorCode.LOCK_NAME_NOT_LEGAL);
    }

    public List<String> lockNames(String field) throws BadFrameException {
        return fields.lockNames(field);
    }

    public String userId(String field) throws BadFrameException {
        return fields.legalName(field, ErrorCode.USER_ID_NOT_LEGAL);
    }

    public @Nullable String ticket() throws BadFrameException {
        return as(Operation.SET_METADATA).ticket();
    }

    /** @return 0 for a missing field */
    public long number(String field, long min, long max) throws BadFrameException {
        return fields.number(field, min, max);
    }

    /** @return a short text, empty for a missing field */
    public String message(String field) throws BadFrameException {
        return fields.message(field);
    }
}
