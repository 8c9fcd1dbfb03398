// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest {@link UserBlock} of each user. Every table and every gateway has a copy. The copies converge by merging each other's blocks.
 *
 * <p>If each copy removed expired blocks by its own clock, the copies would not converge. Instead, the timestamp of the newest block serves
 * as the clock: a copy removes the blocks that had expired by that time.
 *
 * <p>Blocks are copied everywhere because a login must not wait for a shard. Also, if each block lived in only one shard, a node that
 * started while that shard was down would let the blocked user in. Because there are so many copies, only a small number of blocks is
 * allowed.
 */
public final class UserBlocks {

    private final Map<String, UserBlock> byUser = new TreeMap<>();
    private long latestStampMillis;
    private long earliestEndMillis = Long.MAX_VALUE;
    private long digest;

    /** @return whether the block was accepted, and is now the current block of its user */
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

    /** Whether {@link #merge} would accept the block. */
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

    /** Whether the gateway has accepted this session without knowing of a sign-out of its user that is still in force. */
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

    /** A hash of all blocks. Equal copies have the same digest, and an empty copy has 0. */
    public long digest() {
        return digest;
    }
}
