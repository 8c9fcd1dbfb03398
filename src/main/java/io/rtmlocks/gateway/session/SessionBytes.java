// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Profile;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.memory.ConnectionMemory;

/** Estimates the heap that the parts of a session take at its gateway. The estimates are on the high side, whatever a client sends. */
public final class SessionBytes {

    /** A request whose frame has at least this length counts towards the buffer budget, in proportion to that length. */
    public static final int LARGE_FRAME_BYTES = 1_024;

    /** Once it is decoded, a write of many small keys takes this many times the size of its frame. */
    public static final int DECODED_FACTOR = 5;

    /** The size of an entry in a map or a set, or of a string without its characters. */
    static final int ENTRY_BYTES = 64;

    /** The fixed size of a closed session, including its timer and its resume tokens. */
    private static final int CLOSED_SESSION_BYTES = 3 << 10;

    /** How many times the size of the user id is counted. Both resume tokens contain the id too, in base64. */
    private static final int USER_ID_COPIES = 6;

    /**
     * The size of a grant, with room for a {@code LOCK_LOST} and its reason, because a closed session is not counted again when it loses a
     * lock.
     */
    private static final int GRANT_BYTES = 1 << 10;

    private SessionBytes() {}

    static long ofClosed(String userId, Access access) {
        Profile profile = access.profile();
        return CLOSED_SESSION_BYTES
                + USER_ID_COPIES * ofText(userId)
                + access.rights().bytes()
                + (profile == null ? 0 : ofText(profile.name()) + ofText(profile.picture()));
    }

    /** What a login adds to the fixed size of its connection. */
    public static long ofLogin(Access access) {
        Profile profile = access.profile();
        return access.rights().bytes()
                + (long) USER_ID_COPIES * ConnectionMemory.ofName(access.userId())
                + (profile == null
                        ? 0
                        : ConnectionMemory.ofName(profile.name()) + ConnectionMemory.ofName(profile.picture()));
    }

    /**
     * Estimates the memory of a pending request. The lock names are counted separately, because a waiting acquire that was taken over from
     * another gateway can name many locks, and this gateway has never counted its frame.
     */
    static long ofRequest(Request request) {
        return DECODED_FACTOR * LARGE_FRAME_BYTES
                + request.lockNames().stream().mapToLong(SessionBytes::ofText).sum();
    }

    static long ofGrant(ChannelKey channel, String lockName) {
        return GRANT_BYTES + ofText(channel.name()) + ofText(lockName);
    }

    static long ofLoss(Effect.Loss loss) {
        Revocation revocation = loss.revocation();
        return 2 * ENTRY_BYTES
                + ofText(loss.channel().name())
                + ofText(loss.lockName())
                + (revocation == null ? 0 : ofText(revocation.by()) + ofText(revocation.reason()));
    }

    static long ofText(String text) {
        return ENTRY_BYTES + (long) Character.BYTES * text.length();
    }
}
