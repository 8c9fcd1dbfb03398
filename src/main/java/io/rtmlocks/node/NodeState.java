// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.lock.version.Since;
import io.rtmlocks.shard.storage.ShardContents;
import io.rtmlocks.shard.storage.ShardStorage;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import java.security.SecureRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a data folder, written when it is created, and when its shards begin to use a later {@link FormatVersion}.
 *
 * @param resumeKey signs the resume tokens of a single node
 * @param usedVersion the highest version that the shards have used, 0 for any up to 12. A release that does not support that version
 *     refuses the folder
 */
@SuppressWarnings("ArrayRecordComponent") // stored, and never compared
record NodeState(
        int shardCount,
        boolean isClusterMember,
        String folderId,
        byte[] resumeKey,
        @Since(13) int usedVersion) {

    /** The shard number under which this record is stored in the log. It is higher than that of any real shard. */
    static final int STORAGE = 1_024;

    // The keys of all values under STORAGE.
    private static final int KEY = 0;
    static final int RECOVERY_KEY = 1;
    static final int SYNC_TEST_KEY = 2;
    static final int IDENTITY_KEY = 3;

    private static final int RESUME_KEY_BYTES = 32;
    private static final BinaryCodec<NodeState> CODEC = BinaryCodecs.of(NodeState.class);

    /** The properties of a new folder. */
    static NodeState create(int shardCount, boolean isClusterMember, int usedVersion) {
        byte[] resumeKey = new byte[RESUME_KEY_BYTES];
        new SecureRandom().nextBytes(resumeKey);
        return new NodeState(shardCount, isClusterMember, UUID.randomUUID().toString(), resumeKey, usedVersion);
    }

    /**
     * @return null if the folder is new
     * @throws StorageException if a later release wrote it
     */
    static @Nullable NodeState read(ShardContents contents) throws StorageException {
        byte[] found = contents.state().get(KEY);
        if (found == null) {
            return null;
        }
        return decode(() -> {
            NodeState state = CODEC.decode(new BinaryReader(found));
            if (state.usedVersion > FormatVersion.CURRENT) {
                throw new BadMessageException(
                        "version " + state.usedVersion + ", but this release supports up to " + FormatVersion.CURRENT);
            }
            return state;
        });
    }

    interface Decoding<T> {
        T run() throws BadMessageException, StorageException;
    }

    /** Decodes a part of the folder. Its checksums were right, so data that cannot be decoded comes from a later release. */
    static <T> T decode(Decoding<T> decoding) throws StorageException {
        try {
            return decoding.run();
        } catch (BadMessageException e) {
            throw new StorageException(
                    "the folder was written by a newer release: run that release, or restore a backup from before the upgrade ("
                            + e.getMessage() + ")");
        }
    }

    NodeState withUsedVersion(int version) {
        return new NodeState(shardCount, isClusterMember, folderId, resumeKey, version);
    }

    void write(ShardStorage storage) {
        storage.saveState(KEY, new BinaryWriter(usedVersion).value(this, CODEC).toBytes());
    }
}
