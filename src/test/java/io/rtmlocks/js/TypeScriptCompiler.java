// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.js;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The TypeScript compiler as a type checker for JavaScript with JSDoc types. */
public final class TypeScriptCompiler {
    /** Without its package.json, Node would take the compiler for an ES module, like the scripts of this repository. */
    private static final Pattern NEEDED = Pattern.compile("package[.]json|lib/[^/]*([.]d[.]ts|tsc[.]js)");

    private final Path directory;

    private TypeScriptCompiler(Path directory) {
        this.directory = directory;
    }

    /** Unpacks the compiler and its library declarations into a directory. */
    public static TypeScriptCompiler unpackedInto(Path directory) throws IOException {
        return new TypeScriptCompiler(
                Webjar.unpack("typescript", NEEDED, directory).resolve("lib"));
    }

    /**
     * Checks the given files with the options of a {@code tsconfig.json}. The files are listed one by one, because with
     * patterns the compiler skips {@code x.js} next to {@code x.d.ts}.
     */
    public NodeRuntime.Outcome check(Path options, Collection<Path> files) throws IOException, InterruptedException {
        Path project = Files.createTempFile(directory, "check", ".json");
        try {
            String fileList = files.stream().map(TypeScriptCompiler::quoted).collect(Collectors.joining(", "));
            Files.writeString(
                    project,
                    "{\"extends\": %s, \"include\": [], \"files\": [%s]}".formatted(quoted(options), fileList));
            List<String> arguments = new ArrayList<>();
            arguments.add(directory.resolve("tsc.js").toString());
            arguments.addAll(List.of("--noEmit", "--allowJs", "--checkJs", "--strict", "--pretty", "false"));
            arguments.addAll(List.of("--skipDefaultLibCheck", "--project", project.toString()));
            return NodeRuntime.run(arguments);
        } finally {
            Files.delete(project);
        }
    }

    private static String quoted(Path path) {
        return '"' + path.toAbsolutePath().toString().replace("\\", "\\\\") + '"';
    }
}
