// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.SnapshotScan;
import io.rtmlocks.support.time.Slices;
import io.rtmlocks.wire.binary.EncodedSnapshot;
import io.rtmlocks.wire.binary.SnapshotWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots of a table that is in use, one at a time and in slices of a bounded size. A slice that throws ends its snapshot. Confined
 * to the shard's context.
 */
public final class SnapshotTask {

    /** The most that one slice encodes: a few hundred sessions, which take about a millisecond. */
    private static final int SLICE_BYTES_MAX = 32 * 1024;

    private static final int SLICES_PER_PART = 4;

    /** The next snapshot is not due before the log reaches the size of the last one divided by this. */
    private static final int LOG_SIZE_DIVISOR = 2;

    private final Slices slices;
    private final int partBytes;
    private @Nullable SnapshotScan scan;

    /** @param partBytes the size at which a part of a snapshot ends */
    public SnapshotTask(Slices slices, int partBytes) {
        this.slices = slices;
        this.partBytes = partBytes;
    }

    /** Whether the log has grown enough to justify a snapshot. This keeps the cost per command independent of the table's size. */
    public static boolean isWorthwhile(long logBytes, long lastSnapshotBytes) {
        return logBytes >= lastSnapshotBytes / LOG_SIZE_DIVISOR;
    }

    /**
     * Starts a snapshot, and cancels any that is in progress.
     *
     * @param onWritten called when the snapshot is complete, which for a small table is before this method returns
     */
    public void start(SnapshotScan newScan, Consumer<EncodedSnapshot> onWritten) {
        cancel();
        scan = newScan;
        SnapshotWriter writer = new SnapshotWriter(newScan, partBytes);
        slices.run(() -> scan != newScan || writeSlice(writer), () -> {
            if (scan == newScan) {
                cancel();
                onWritten.accept(writer.finish());
            }
        });
    }

    private boolean writeSlice(SnapshotWriter writer) {
        try {
            return writer.write(Math.min(SLICE_BYTES_MAX, partBytes / SLICES_PER_PART));
        } catch (RuntimeException | Error e) {
            cancel();
            throw e;
        }
    }

    public boolean isRunning() {
        return scan != null;
    }

    public void cancel() {
        if (scan != null) {
            scan.close();
            scan = null;
        }
    }
}
