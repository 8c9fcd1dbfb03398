// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.js;

import io.rtmlocks.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Compares the SDK packages in two jars of the service, with {@code src/test/js/package/compare.js}. */
public final class SdkComparison {
    private static final Pattern TYPESCRIPT = Pattern.compile("package[.]json|lib/[^/]*([.]d[.]ts|typescript[.]js)");

    private SdkComparison() {}

    /** Describes each incompatible change. The directory must be empty. */
    public static List<String> breaks(Path previousJar, Path currentJar, Path directory)
            throws IOException, InterruptedException {
        Webjar.unpack("typescript", TYPESCRIPT, directory.resolve("node_modules/typescript"));
        Path script = Files.copy(Path.of("src/test/js/package/compare.js"), directory.resolve("compare.mjs"));
        return Programs.run(
                        NodeRuntime.executable().toString(),
                        script.toString(),
                        unpack(previousJar, directory.resolve("previous")),
                        unpack(currentJar, directory.resolve("current")),
                        Files.writeString(directory.resolve("peers.d.ts"), JavaScriptTest.PEERS)
                                .toString())
                .lines()
                .toList();
    }

    private static String unpack(Path jar, Path folder) throws IOException, InterruptedException {
        Files.createDirectory(folder);
        String tool = Path.of(System.getProperty("java.home"), "bin", "jar").toString();
        Programs.run(
                new ProcessBuilder(tool, "xf", jar.toAbsolutePath().toString(), "sdk/").directory(folder.toFile()));
        return folder.resolve("sdk").toString();
    }
}
