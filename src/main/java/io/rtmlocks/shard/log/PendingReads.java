// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Reads that wait until the commands accepted before them are applied, and the replica has confirmed that it still leads. See
 * {@link ShardLog#read}. Confined to the shard's context.
 */
public final class PendingReads {

    /** @param commandsBefore how many commands the log had accepted when the read came */
    private record Read(long number, long commandsBefore, String gateway, Runnable action) {}

    private final Queue<Read> reads = new ArrayDeque<>();
    private long lastNumber;
    private long acceptedCommands;
    private long endedCommands;

    public int size() {
        return reads.size();
    }

    /** The sequence number of the most recently added read. */
    public long lastNumber() {
        return lastNumber;
    }

    public void add(String gateway, Runnable action) {
        reads.add(new Read(++lastNumber, acceptedCommands, gateway, action));
    }

    /** Called when the replica becomes the leader, at which point no command is pending. */
    public void reset() {
        endedCommands = acceptedCommands;
    }

    public void onCommandAccepted() {
        acceptedCommands++;
    }

    /**
     * Called before a committed command is applied. The commit proves that this replica was still the leader when the reads before that
     * command arrived, so those reads run now.
     */
    public void beforeApply() {
        runUpTo(lastNumber);
        endedCommands++;
    }

    /**
     * Whether the replica must ask its followers to confirm that it still leads: reads are waiting, and there is no pending command whose
     * commit would prove it.
     */
    public boolean needConfirmation() {
        return !reads.isEmpty() && endedCommands == acceptedCommands;
    }

    /** Runs the reads up to this sequence number, in order. Stops at the first read that still waits for an earlier command. */
    public void runUpTo(long number) {
        while (!reads.isEmpty()
                && reads.element().number <= number
                && reads.element().commandsBefore <= endedCommands) {
            reads.remove().action.run();
        }
    }

    /**
     * Drops all reads, together with this number of accepted commands that will not be applied.
     *
     * @return the gateways of the reads
     */
    public List<String> drop(int lostCommands) {
        acceptedCommands -= lostCommands;
        List<String> gateways = reads.stream().map(Read::gateway).distinct().toList();
        reads.clear();
        return gateways;
    }
}
