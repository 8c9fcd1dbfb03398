// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.Snapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a snapshot: its header, its channels, its sessions, and at the end the cached replies of each session. A single array would be too
 * large, so the bytes come in parts, which end between two values if possible.
 *
 * <p>The replies are most of a snapshot. They are immutable, so they are written only when the bytes of their part are needed. Later
 * releases read stored snapshots, see {@link ComponentCodec}.
 */
public final class SnapshotCodec {

    private static final BinaryCodec<Snapshot.Header> HEADER = BinaryCodec.of(Snapshot.Header.class);
    private static final BinaryCodec<Snapshot.ChannelState> CHANNEL = BinaryCodec.of(Snapshot.ChannelState.class);
    private static final BinaryCodec<Snapshot.SessionState> SESSION = BinaryCodec.of(Snapshot.SessionState.class);
    private static final BinaryCodec<Snapshot.CachedReply> CACHED_REPLY = BinaryCodec.of(Snapshot.CachedReply.class);

    /** The approximate size of a cached reply. */
    private static final int CACHED_REPLY_BYTES = 64;

    private final List<SnapshotPart> parts = new ArrayList<>();
    private final BinaryWriter out;
    private final int targetPartBytes;

    private SnapshotCodec(int version, int targetPartBytes) {
        this.out = new BinaryWriter(version);
        this.targetPartBytes = targetPartBytes;
    }

    /**
     * Writes the snapshot in the version of its table, which every node of the cluster knows.
     *
     * @param targetPartBytes the size at which a part ends
     * @return at least one part; exactly one for a small snapshot
     */
    public static List<SnapshotPart> encode(Snapshot snapshot, int targetPartBytes) {
        SnapshotCodec codec = new SnapshotCodec(snapshot.header().version(), targetPartBytes);
        HEADER.encode(codec.out, snapshot.header());
        codec.writeList(snapshot.channels(), CHANNEL);
        codec.writeList(snapshot.sessions(), (out, each) -> SESSION.encode(out, each.withCachedReplies(List.of())));
        codec.addReplies(snapshot.sessions());
        return codec.parts;
    }

    /** @param parts all parts in order */
    public static Snapshot decode(List<SnapshotPart> parts) throws BadMessageException {
        BinaryReader in =
                new BinaryReader(join(parts.stream().map(SnapshotPart::bytes).toList()));
        Snapshot.Header header = HEADER.decode(in);
        List<Snapshot.ChannelState> channels = in.list(CHANNEL);
        List<Snapshot.SessionState> sessions = new ArrayList<>();
        for (Snapshot.SessionState session : in.list(SESSION)) {
            sessions.add(session.withCachedReplies(in.list(CACHED_REPLY)));
        }
        in.end();
        return new Snapshot(header, channels, sessions);
    }

    private static byte[] join(List<byte[]> chunks) {
        int length = chunks.stream().mapToInt(chunk -> chunk.length).reduce(0, Math::addExact);
        ByteBuffer joined = ByteBuffer.allocate(length);
        chunks.forEach(joined::put);
        return joined.array();
    }

    /** Writes the same bytes as {@link BinaryWriter#list}. */
    private <T> void writeList(List<T> values, BinaryWriter.Encoder<T> encoder) {
        out.number(values.size());
        for (T value : values) {
            encoder.encode(out, value);
            if (out.size() >= targetPartBytes) {
                addWrittenParts();
            }
        }
    }

    private void addWrittenParts() {
        byte[] bytes = out.toBytes();
        for (int from = 0; from < bytes.length; from += targetPartBytes) {
            byte[] part = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + targetPartBytes));
            parts.add(() -> part);
        }
    }

    private void addReplies(List<Snapshot.SessionState> sessions) {
        int from = 0;
        int bytes = out.size();
        for (int i = 0; i < sessions.size(); i++) {
            bytes += 1 + sessions.get(i).cachedReplies().size() * CACHED_REPLY_BYTES;
            if (bytes >= targetPartBytes) {
                addLazyPart(sessions.subList(from, i + 1));
                from = i + 1;
                bytes = 0;
            }
        }
        addLazyPart(sessions.subList(from, sessions.size()));
    }

    /** Adds a part with the bytes written since the last one, followed by the replies of these sessions. */
    private void addLazyPart(List<Snapshot.SessionState> sessions) {
        byte[] written = out.toBytes();
        int version = out.version();
        if (written.length > 0 || !sessions.isEmpty()) {
            parts.add(() -> join(List.of(written, encodeReplies(sessions, version))));
        }
    }

    private static byte[] encodeReplies(List<Snapshot.SessionState> sessions, int version) {
        BinaryWriter replies = new BinaryWriter(version);
        sessions.forEach(session -> replies.list(session.cachedReplies(), CACHED_REPLY));
        return replies.toBytes();
    }
}
