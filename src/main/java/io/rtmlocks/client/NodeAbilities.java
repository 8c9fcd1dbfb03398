// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the connected node can take, as its reply to the login states. Requests that it would mishandle are not sent.
 *
 * @param frameBytesMax the size above which the node closes the connection; 0 if the node does not state it
 * @param guardsRemovals whether the node knows the {@code fencingToken} of a removal or revocation. If not, it would ignore that guard
 */
record NodeAbilities(long frameBytesMax, boolean guardsRemovals) {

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
        boolean isRemoval = operation.equals("removeLock") || operation.equals("revokeLock");
        if (isRemoval && fields.containsKey("fencingToken") && !guardsRemovals) {
            String reason = "this node would ignore the 'fencingToken' of " + operation + ": upgrade all nodes first";
            return new LocksException(operation, LocksException.UNAVAILABLE, reason, "UPGRADING");
        }
        return null;
    }
}
