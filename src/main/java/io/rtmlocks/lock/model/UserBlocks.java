// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest {@link UserBlock} of each user. Every table and every gateway has a copy, and copies that keep merging each other's blocks
 * become equal.
 *
 * <p>For the copies to converge, no local clock may remove a block. A block is removed when any other block has a stamp after its end.
 *
 * <p>A login must not wait for a shard, and if one shard owned a block, a node that starts while that shard is down would let the user in.
 * The price of the copies is a small limit on the number of blocks.
 */
public final class UserBlocks {

    private final Map<String, UserBlock> byUser = new TreeMap<>();
    private long latestStampMillis;
    private long earliestEndMillis = Long.MAX_VALUE;
    private long digest;

    /** @return whether the block was new, and now counts for its user */
    public boolean merge(UserBlock block) {
        if (!lacks(block)) {
            return false;
        }
        UserBlock former = byUser.put(block.userId(), block);
        digest += block.digest() - (former == null ? 0 : former.digest());
        latestStampMillis = Math.max(latestStampMillis, block.stampMillis());
        earliestEndMillis = Math.min(earliestEndMillis, block.endMillis());
        if (earliestEndMillis < latestStampMillis) {
            removeEnded();
        }
        return true;
    }

    /** Whether {@link #merge} would take the block. */
    public boolean lacks(UserBlock block) {
        return block.endMillis() >= latestStampMillis && block.replaces(byUser.get(block.userId()));
    }

    private void removeEnded() {
        byUser.values().removeIf(block -> block.endMillis() < latestStampMillis);
        digest = byUser.values().stream().mapToLong(UserBlock::digest).sum();
        earliestEndMillis =
                byUser.values().stream().mapToLong(UserBlock::endMillis).min().orElse(Long.MAX_VALUE);
    }

    /** @return the block of the user, which may have ended or been lifted; null for none */
    public @Nullable UserBlock of(String userId) {
        return byUser.get(userId);
    }

    /** Whether the user has a block in force that the gateway did not know when it announced the session. */
    public boolean isMissedBy(Command.SessionOnline announcement, long nowUtcMillis) {
        return hasNewerBlock(announcement.userId(), announcement.blockStampMillis(), nowUtcMillis);
    }

    /** Whether the call's user is banned, or has a sign-out that the call's gateway did not know of. */
    public boolean refuses(Call call, long nowUtcMillis) {
        return hasNewerBlock(call.userId(), call.blockStampMillis(), nowUtcMillis) || bans(call.userId(), nowUtcMillis);
    }

    private boolean hasNewerBlock(String userId, long knownStampMillis, long nowUtcMillis) {
        UserBlock block = byUser.get(userId);
        return block != null && block.isInForce(nowUtcMillis) && block.stampMillis() > knownStampMillis;
    }

    public boolean bans(String userId, long nowUtcMillis) {
        UserBlock block = byUser.get(userId);
        UserBlock.RefusedTokens tokens = block == null ? null : block.tokens();
        return block != null
                && tokens != null
                && block.isInForce(nowUtcMillis)
                && nowUtcMillis < tokens.allUntilMillis();
    }

    /** All blocks, ordered by user. */
    public List<UserBlock> toList() {
        return List.copyOf(byUser.values());
    }

    /** Equal for equal copies, and 0 for an empty one. */
    public long digest() {
        return digest;
    }
}
