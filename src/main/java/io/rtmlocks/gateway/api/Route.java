// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.ErrorCode;
import io.rtmlocks.wire.Field;
import io.rtmlocks.wire.RequestFields;
import io.rtmlocks.wire.RequestFields.Http;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An operation of the API. {@link #ALL} lists them; a new one needs a line there, its fields in {@link RequestFields}, and a path in
 * {@code openapi.yaml}.
 *
 * @param template the segments of the path below {@link #ROOT}, with parameters in braces
 */
record Route(String method, List<String> template, Http fields, Action action) {

    static final String ROOT = "/v1/";

    private static final String CHANNEL = "channels/{channel}/";
    private static final String LEASE = CHANNEL + "leases/{leaseId}";
    private static final String LOCK = CHANNEL + "locks/{lockName}";

    static final List<Route> ALL = List.of(
            of("POST", CHANNEL + "leases", Http.TAKE_LEASE, LeaseActions::take),
            of("GET", LEASE, Http.GET_LEASE, LeaseActions::get),
            of("PATCH", LEASE, Http.EXTEND_LEASE, LeaseActions::extend),
            of("DELETE", LEASE, Http.END_LEASE, LeaseActions::end),
            of("POST", LEASE + "/commit", Http.COMMIT_LEASE, LeaseActions::commit),
            of("GET", CHANNEL + "locks", Http.LIST_LOCKS, LockActions::list),
            of("GET", LOCK, Http.GET_LOCK, LockActions::get),
            of("PUT", LOCK, Http.SET_LOCK, LockActions::set),
            of("DELETE", LOCK, Http.REMOVE_LOCK, LockActions::remove),
            of("POST", LOCK + "/revoke", Http.REVOKE_LOCK, LockActions.sending(Operation.REVOKE_LOCK)),
            of("POST", LOCK + "/admit", Http.ADMIT_WAITER, LockActions.sending(Operation.ADMIT_WAITER)),
            of("POST", LOCK + "/move", Http.MOVE_WAITER, LockActions.sending(Operation.MOVE_WAITER)),
            of("POST", LOCK + "/drop", Http.DROP_WAITER, LockActions.sending(Operation.DROP_WAITER)),
            of("DELETE", "channels/{channel}", Http.REMOVE_CHANNEL, LockActions.sending(Operation.REMOVE_CHANNEL)),
            of("GET", CHANNEL + "journal", Http.READ_JOURNAL, JournalActions::events),
            of("GET", CHANNEL + "journal/holds", Http.LIST_HOLDS, JournalActions::holds),
            of("GET", CHANNEL + "storage", Http.READ_STORAGE, LockActions.sending(Operation.GET_METADATA)),
            of("PATCH", CHANNEL + "storage", Http.WRITE_STORAGE, LockActions::writeStorage),
            of("POST", CHANNEL + "storage/remove", Http.REMOVE_FROM_STORAGE, LockActions::removeFromStorage),
            of("POST", "users/{userId}/sign-out", Http.SIGN_OUT, ApiCall::signOut));

    /** Carries a request out. */
    interface Action {
        Future<Response> run(ApiCall call) throws BadFrameException;
    }

    private static Route of(String method, String path, Http fields, Action action) {
        return new Route(method, List.of(path.split("/")), fields, action);
    }

    private static boolean isParameter(String segment) {
        return segment.startsWith("{");
    }

    boolean hasPath(List<String> segments) {
        boolean isMatch = segments.size() == template.size();
        for (int i = 0; isMatch && i < segments.size(); i++) {
            isMatch = isParameter(template.get(i)) || template.get(i).equals(segments.get(i));
        }
        return isMatch;
    }

    /**
     * The fields in the URL. A query parameter overrides the path parameter of the same name, because many clients cannot send a name such
     * as {@code ..} in a path.
     */
    Map<String, Object> fieldsIn(RequestTarget target) {
        Map<String, Object> values = new HashMap<>();
        for (int i = 0; i < template.size(); i++) {
            String segment = template.get(i);
            if (isParameter(segment)) {
                values.put(
                        segment.substring(1, segment.length() - 1),
                        target.segments().get(i));
            }
        }
        target.query().forEach((name, texts) -> {
            Field field = Field.named(name, fields.query());
            boolean isChannelType = name.equals("channelType") && values.containsKey("channel");
            if (field == null && !values.containsKey(name) && !isChannelType) {
                throw new Problem(ErrorCode.MALFORMED, "this operation has no query parameter '" + name + "'");
            }
            if (texts.size() > 1 && (field == null || !field.isList())) {
                throw new Problem(ErrorCode.MALFORMED, "the query has '" + name + "' more than once");
            }
            values.put(name, field == null ? texts.getFirst() : field.fromQuery(texts));
        });
        return values;
    }

    /** Method and path as in {@code openapi.yaml}. */
    String name() {
        return method + " " + ROOT + String.join("/", template);
    }
}
