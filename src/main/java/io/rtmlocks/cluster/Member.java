// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

/**
 * A running node of the cluster.
 *
 * @param name the configured name; the same after a restart
 * @param incarnation unique for each start of the node; with a data folder it begins with the id of the folder
 */
public record Member(String name, String incarnation) {
    private static final char SEPARATOR = '~';

    /** Creates a member with a data folder. */
    public static Member withFolder(String name, String folderId, String startId) {
        return new Member(name, folderId + SEPARATOR + startId);
    }

    /** Identifies the state of the node: the same while it keeps its data folder, otherwise unique for each start. */
    public String stateId() {
        int end = incarnation.indexOf(SEPARATOR);
        return end < 0 ? incarnation : incarnation.substring(0, end);
    }

    /** Unique for each start of each node. The bus address of the node is derived from it. */
    public String id() {
        return name + "." + incarnation;
    }
}
