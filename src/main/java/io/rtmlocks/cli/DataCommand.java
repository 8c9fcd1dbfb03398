// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.node.DataRestore;
import io.rtmlocks.node.StoredNode;
import io.rtmlocks.storage.FolderBackup;
import io.rtmlocks.storage.FolderCheck;
import io.rtmlocks.storage.FolderCheck.FileReport;
import io.rtmlocks.storage.ShardContents;
import io.rtmlocks.storage.StorageException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code data check}, {@code data backup} and {@code data restore}. */
@Command(name = "data", description = "Checks, backs up and restores the data folder of a node.")
final class DataCommand extends ConsoleCommand implements Runnable {
    private static final String START_NODE = "Start the node: the others send it what is damaged.";
    private static final String EMPTY_FOLDER = "Start the node with an empty folder: the others send it everything.";
    private static final String USE_BACKUP = "Restore a backup: nothing else has what is damaged.";

    @Override
    public void run() {
        throw usageError("Missing command: check, backup or restore");
    }

    @Command(
            name = "check",
            description = {
                "Verifies a data folder, or a backup, and changes nothing. No process may use it.",
                "Prints what it holds, what the next start would cut off, and what is damaged. The exit status is 1 if something is."
            })
    int check(@Parameters(paramLabel = "FOLDER", description = "The folder in data.dir.") Path folder)
            throws StorageException {
        StoredNode node = StoredNode.read(folder);
        print(node);
        return node.folder().isWhole() ? ExitStatus.OK : ExitStatus.FAILED;
    }

    @Command(
            name = "backup",
            description = "Copies a data folder to a new folder, also while its node runs, and checks the copy.")
    void backup(
            @Parameters(paramLabel = "FOLDER", description = "The folder in data.dir.") Path folder,
            @Parameters(paramLabel = "BACKUP", description = "The new folder.") Path backup)
            throws StorageException {
        FolderBackup.create(folder, backup);
        out().println("The backup is whole: " + backup);
    }

    @Command(
            name = "restore",
            description = {
                "Makes a new data folder of a backup. For a cluster, makes one for each node, named like it: copy each to its node.",
                "Start nodes with them when all nodes have been stopped for the longest ttl of a lock: clients may trust their locks until "
                        + "then."
            })
    void restore(
            @Parameters(
                            paramLabel = "BACKUP",
                            arity = "1..*",
                            description = "The backup; several for a cluster of more than three nodes.")
                    List<Path> backups,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "FOLDER",
                            description = "The new folder; it may exist if it is empty.")
                    Path folder,
            @Option(
                            names = "--nodes",
                            split = ",",
                            paramLabel = "NAME",
                            description = "The node.name of each node of the cluster.")
                    @Nullable
                    List<String> nodes)
            throws StorageException {
        DataRestore restore = new DataRestore(backups);
        if (nodes != null) {
            restore.writeCluster(folder, nodes);
        } else if (restore.isOfCluster()) {
            throw usageError("The backup is of a cluster: name its nodes with --nodes");
        } else {
            restore.writeSingleNode(folder);
        }
        out().println("Restored: " + folder);
    }

    private void print(StoredNode node) {
        PrintWriter out = out();
        boolean isWhole = node.folder().isWhole();
        out.println("owner     " + node.folder().owner());
        out.println("format    " + FolderCheck.FORMAT_VERSION);
        if (node.isNodeKnown()) {
            out.println("shards    " + node.shardCount()
                    + (node.isClusterMember() ? " of a cluster" : " of a single node"));
        } else {
            out.println("shards    unknown: what the folder says about the node is damaged");
        }
        node.shards()
                .forEach((number, shard) -> out.println("shard %-4d%s"
                        .formatted(number, shard.damage() == null ? positions(shard) : "damaged: " + shard.damage())));
        for (FileReport file : node.folder().files()) {
            switch (file.finding()) {
                case GOOD -> {}
                case UNFINISHED -> out.println(file + ", which the next start cuts off");
                case DAMAGED -> out.println(file + (isWhole ? ", but nothing there is needed any more" : ""));
            }
        }
        out.println(isWhole ? "The folder is whole." : remedy(node));
    }

    private static String positions(ShardContents shard) {
        String snapshot = shard.snapshot() == null ? "no snapshot" : "snapshot up to " + shard.snapshotIndex();
        return "entries up to %d, %s".formatted(shard.lastIndex(), snapshot);
    }

    private static String remedy(StoredNode node) {
        if (!node.isNodeKnown()) {
            return "A node of a cluster: " + EMPTY_FOLDER + " A single node: " + USE_BACKUP;
        }
        return node.isClusterMember() ? START_NODE : USE_BACKUP;
    }
}
