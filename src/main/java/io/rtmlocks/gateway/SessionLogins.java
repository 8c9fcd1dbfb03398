// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

/**
 * The logins of a session on all nodes, and the epoch that follows from them.
 *
 * <p>The epoch grows with each login on any node and, between two logins, each time the session comes online at this one. So the highest
 * epoch is the latest, whatever arrives late at a shard.
 */
final class SessionLogins {

    private static final int EPOCH_BITS = 20;

    /** Leaves room for the epochs between two logins. */
    private static final int EPOCH_OFFSET_MASK = (1 << 16) - 1;

    private long count = 1;
    private long epoch = (count << EPOCH_BITS) + 1;
    private String resumeToken = "";
    private String previousResumeToken = "";

    long count() {
        return count;
    }

    long epoch() {
        return epoch;
    }

    /** Begins an epoch that is later than the one that a shard knows. */
    void nextEpochAfter(long shardEpoch) {
        epoch = Math.max(epoch, shardEpoch) + 1;
    }

    /** Whether the epoch that a shard knows belongs to a later login, at another node. */
    boolean isSupersededBy(long shardEpoch) {
        return shardEpoch >> EPOCH_BITS > count;
    }

    String resumeToken() {
        return resumeToken;
    }

    String previousResumeToken() {
        return previousResumeToken;
    }

    void onTokenIssued(String newResumeToken) {
        resumeToken = newResumeToken;
    }

    /**
     * The client logs in again at this node with one of the two valid tokens. Logins with the same token count as one.
     *
     * @return the other token, which is not valid any more
     */
    String onResumed(String usedToken) {
        boolean isLatest = usedToken.equals(resumeToken);
        String endedToken = isLatest ? previousResumeToken : resumeToken;
        previousResumeToken = usedToken;
        raiseCount(isLatest ? count + 1 : count);
        return endedToken;
    }

    /** The session comes from another node, where it was given this token. */
    void onTakenOver(long newCount, String usedToken) {
        previousResumeToken = usedToken;
        raiseCount(newCount);
    }

    private void raiseCount(long newCount) {
        count = newCount;
        epoch = Math.max(epoch, count << EPOCH_BITS);
    }

    /** Two nodes may take a session over at once with the same token. Different epochs let all shards agree on the later one. */
    void offsetEpoch() {
        epoch += resumeToken.hashCode() & EPOCH_OFFSET_MASK;
    }
}
