// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.storage.Disk;
import java.util.List;
import java.util.Set;

/**
 * A defect that a mutation test plants in a simulation. Each method is a seam between the real code and its simulated surroundings, and
 * by default passes on what it gets. A defect overrides one of them, so that the system appears to have a bug.
 */
public interface Defect {

    Defect NONE = new Defect() {};

    /** What the gateway receives in place of this frame of a WebSocket client. */
    default List<String> fromClient(String frame) {
        return List.of(frame);
    }

    /** What the gateway writes to a WebSocket in place of this frame. */
    default List<String> toClient(String client, String frame) {
        return List.of(frame);
    }

    /** What a replica sends in place of this encoded message. */
    default List<byte[]> fromReplica(byte[] message) {
        return List.of(message);
    }

    /** What a leader appends in place of this command. */
    default Command appended(Command command) {
        return command;
    }

    /** What a replica applies in place of this committed command. */
    default Command applied(String replica, Command command) {
        return command;
    }

    /** What a committed command does in place of these effects, as far as the invariants can see. */
    default List<Effect> effects(Command command, List<Effect> effects) {
        return effects;
    }

    /** What the clock of a shard shows in place of this time. */
    default long shardNanos(long nanos) {
        return nanos;
    }

    /** What a node writes to in place of this disk. */
    default Disk disk(Disk disk) {
        return disk;
    }

    /** The nodes that a replica is told to use in place of the planned ones. */
    default Set<String> plan(Set<String> nodes) {
        return nodes;
    }

    /** The group that a node takes for that of its replica. */
    default ReplicaGroup group(ReplicaGroup ofReplica) {
        return ofReplica;
    }

    /** What a replica whose disk has gone back in time receives in place of this message. */
    default ReplicaMessage toRevertedReplica(ReplicaMessage message) {
        return message;
    }

    /** Whether a replica that has stopped gives up its state at once. */
    default boolean discardsWhatItCannotLoad() {
        return false;
    }

    /** Which run of its node a process claims to be. */
    default int startNumber(int number) {
        return number;
    }
}
