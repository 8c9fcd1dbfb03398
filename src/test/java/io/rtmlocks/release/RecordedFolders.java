// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.wire.binary.FrozenFormats;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The data folders that the jar of a released format has written. {@link FolderRecorder} makes one archive for each format:
 *
 * <pre>
 * in the archive    | what it is
 * ------------------+--------------------------------------------------------------------------------
 * single/           | the folder of a killed single node
 * cluster/node-N/   | the folders of a killed cluster, which began empty
 * restored/node-N/  | the folders of a killed cluster, which began with a restore of backups/single
 * backups/single/   | a backup of the single node
 * backups/node-N/   | backups of two nodes of the restored cluster
 * NAME.json         | what the nodes of the folder NAME have acknowledged: see {@link SampleState}
 * </pre>
 *
 * <p>The archive is a ZIP file that is compressed again, because one pass leaves 16 KB of each empty log segment. It lacks the file
 * {@code reserve}, whose random bytes only occupy disk space.
 */
public final class RecordedFolders {

    public static final List<String> NODES = List.of("node-1", "node-2", "node-3");
    public static final int SHARDS = 2;

    static final String SINGLE = "single";
    static final String CLUSTER = "cluster";
    static final String RESTORED = "restored";

    /** The keys of a cluster's resume tokens are derived from it. */
    static final String CLUSTER_SECRET = "the-secret-of-the-recorded-clusters";

    private final Path zip;

    /** @param workFolder an empty folder, which gets the copies */
    public RecordedFolders(int format, Path workFolder) throws IOException {
        assertThat(archiveOf(format))
                .as("The data folders of format %d. To record them, see src/docs/internals/releasing.md.", format)
                .exists();
        zip = workFolder.resolve("folders.zip");
        try (InputStream in = new GZIPInputStream(Files.newInputStream(archiveOf(format)))) {
            Files.copy(in, zip);
        }
    }

    /** Each of these must have an archive. */
    public static List<Integer> formats() {
        return FrozenFormats.OF_PROJECT.formats();
    }

    static Path archiveOf(int format) {
        return Path.of("src/test/resources/data-folders/format-" + format + ".zip.gz");
    }

    static void pack(Path root, int format) throws IOException {
        try (Stream<Path> paths = Files.walk(root);
                OutputStream file = new GZIPOutputStream(Files.newOutputStream(archiveOf(format)));
                ZipOutputStream out = new ZipOutputStream(file)) {
            for (Path path : paths.filter(Files::isRegularFile).sorted().toList()) {
                if (!path.endsWith("reserve")) {
                    out.putNextEntry(new ZipEntry(root.relativize(path).toString()));
                    Files.copy(path, out);
                }
            }
        }
    }

    /** @param folder a path in the archive, such as {@code backups/single} */
    public Path copyOf(String folder) throws IOException {
        Path copy = zip.resolveSibling(folder);
        Files.createDirectories(copy.getParent());
        try (FileSystem archive = FileSystems.newFileSystem(zip);
                Stream<Path> paths = Files.walk(archive.getPath(folder))) {
            for (Path path : paths.toList()) {
                Files.copy(path, zip.resolveSibling(path.toString()));
            }
        }
        return copy;
    }

    /** @param folder {@code single}, {@code cluster} or {@code restored} */
    public SampleState stateOf(String folder) throws IOException {
        try (FileSystem archive = FileSystems.newFileSystem(zip)) {
            return new SampleState(new JsonObject(Files.readString(archive.getPath(folder + ".json"))));
        }
    }
}
