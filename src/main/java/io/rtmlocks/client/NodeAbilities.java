// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the connected node can take, as its reply to the login states. Requests that it would mishandle are not sent.
 *
 * @param frameBytesMax the size above which the node closes the connection; 0 if the node does not state it
 * @param guardsRemovals whether the node knows the {@code fencingToken} of a removal or revocation, moderated locks and the removal of
 *     channels. If not, it would ignore their fields
 */
record NodeAbilities(long frameBytesMax, boolean guardsRemovals) {

    private static final Set<String> NEWER_OPERATIONS =
            Set.of("removeChannel", "admitWaiter", "moveWaiter", "dropWaiter");
    private static final Map<String, String> NEWER_FIELDS = Map.of(
            "removeLock", "fencingToken", "revokeLock", "fencingToken", "setLock", "moderated", "getLock", "whole");

    static NodeAbilities of(Frame loginReply) {
        return new NodeAbilities(loginReply.number("frameBytesMax"), loginReply.flag("guardsRemovals"));
    }

    /** Returns why the request must not be sent to this node, or null if it may be. */
    @Nullable
    LocksException refusalOf(String operation, Map<String, ?> fields, String text) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (frameBytesMax > 0 && bytes > frameBytesMax) {
            String reason = "the request has " + bytes + " bytes, but http.frameBytesMax of the service allows "
                    + frameBytesMax;
            boolean writesStorage = operation.endsWith("ChannelMetadata") || operation.equals("commitLock");
            int code = writesStorage ? LocksException.STORAGE_TOO_LARGE : LocksException.FAILED;
            return LocksException.invalid(operation, code, reason);
        }
        return guardsRemovals ? null : refusalOfEarlierRelease(operation, fields);
    }

    private static @Nullable LocksException refusalOfEarlierRelease(String operation, Map<String, ?> fields) {
        String field = NEWER_FIELDS.get(operation);
        boolean hasNewerField = field != null && fields.containsKey(field) && !Boolean.FALSE.equals(fields.get(field));
        if (!hasNewerField && !NEWER_OPERATIONS.contains(operation)) {
            return null;
        }
        String problem = hasNewerField ? "would ignore the '" + field + "' of " : "does not know ";
        String reason = "this node " + problem + operation + ": upgrade all nodes first";
        return new LocksException(operation, LocksException.UNAVAILABLE, reason, "UPGRADING");
    }
}
