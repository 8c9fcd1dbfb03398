// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import io.rtmlocks.auth.TokenAlgorithm;
import io.rtmlocks.config.AuthSettings;
import io.rtmlocks.lock.model.Operation;

/**
 * The costs that are charged to an {@link Allowance} or a {@link SharedLimit}. One unit is the work for a release, which takes some
 * tens of microseconds.
 */
public final class Cost {

    /** A release, or a frame that the gateway answers by itself. */
    public static final int FRAME = 1;

    /**
     * A request that goes to a shard. A request to the HTTP API also pays for the check of its token. A resume pays this cost for each
     * waiting request that it sends again.
     */
    public static final int REQUEST = 2;

    private static final int SUBSCRIBE = 4;

    /** An HTTP request that belongs to no session. */
    public static final int HTTP_REQUEST = 4;

    /** A login, excluding the check of its token. The cost also covers the session's memory, which is retained for minutes. */
    public static final int LOGIN = 20;

    /** Creating or verifying an elliptic-curve signature, such as that of a ticket. */
    public static final int SIGNATURE = 20;

    /** Added when an overloaded shard refuses a request, so that the gateway soon starts to refuse the flood itself. */
    public static final int SHED = 50;

    /** Verifying an HMAC or an RSA signature. */
    private static final int CHEAP_SIGNATURE = 2;

    /** A request costs one unit more for each full KiB. */
    private static final int BYTES_IN_PER_UNIT = 1_024;

    /** A reply or an event costs one unit for each full 4 KiB. */
    private static final int BYTES_OUT_PER_UNIT = 4_096;

    private static final int BYTES_COPIED_PER_UNIT = 16_384;
    private static final int ITEMS_PER_UNIT = 4;
    private static final int RECEIVERS_MAX = 64;

    private Cost() {}

    /** The cost of verifying a login token, by the costliest of the accepted algorithms. */
    public static int ofTokenCheck(AuthSettings auth) {
        if (auth.mode() == AuthSettings.Mode.NONE) {
            return 0;
        }
        return auth.algorithms().stream().mapToInt(Cost::ofSignature).max().orElse(0);
    }

    /** The cost of verifying a signature. For elliptic curves, it grows with the cube of the key size. */
    private static int ofSignature(TokenAlgorithm algorithm) {
        return switch (algorithm) {
            case ES256, EDDSA -> SIGNATURE;
            case ES384 -> 3 * SIGNATURE;
            case ES512 -> 8 * SIGNATURE;
            case HS256, RS256, RS384, RS512, PS256, PS384, PS512 -> CHEAP_SIGNATURE;
        };
    }

    /** The base cost of a request, excluding the cost for its size. */
    public static int of(Operation operation, int locks, boolean hasTicket, int tokenCheckCost) {
        return switch (operation) {
            case HEARTBEAT, PING, LOGIN, LOGOUT, UNSUBSCRIBE, CANCEL_ACQUIRE -> FRAME;
            case RELEASE_LOCK -> FRAME * locks;
            case RENEW_TOKEN -> SUBSCRIBE + tokenCheckCost;
            case SUBSCRIBE -> SUBSCRIBE;
            case GET_TICKET -> REQUEST + SIGNATURE;
            default -> REQUEST + (locks - 1) + (hasTicket ? SIGNATURE : 0);
        };
    }

    /** The extra cost for the size of a request. */
    public static int ofBytesIn(long bytes) {
        return (int) (bytes / BYTES_IN_PER_UNIT);
    }

    /** The extra cost for the storage items in a request. */
    public static int ofItems(int count) {
        return count / ITEMS_PER_UNIT;
    }

    /** The extra cost of a login or token renewal for the session's grants and waits, which the shards have to report or check again. */
    public static int ofHoldings(int count) {
        return FRAME * count;
    }

    /** The extra cost of an HTTP request for bytes that are only copied, such as the contents of a file. */
    static int ofBytesCopied(long bytes) {
        return (int) (bytes / BYTES_COPIED_PER_UNIT);
    }

    /**
     * The cost of an event, which is charged to the user who caused it. A small request can make a node send a lot of data, especially a
     * write to storage, whose event contains the whole storage.
     *
     * <p>At most {@value #RECEIVERS_MAX} receivers are counted, so that a legitimate publisher is not throttled just because its channel
     * has many subscribers. The cost still limits how much one user can send to each subscriber.
     */
    public static int ofEvent(long bytes, int receivers) {
        return ofBytesOut(bytes * Math.clamp(receivers, 1, RECEIVERS_MAX));
    }

    /** The extra cost for the size of a reply or snapshot. */
    public static int ofBytesOut(long bytes) {
        return (int) (bytes / BYTES_OUT_PER_UNIT);
    }
}
