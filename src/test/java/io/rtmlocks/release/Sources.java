// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import io.rtmlocks.harness.Programs;
import io.rtmlocks.js.NodeRuntime;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;

/** The sources of a release, for the names that its jar does not list: those of the Django package and of the custom elements. */
record Sources(Path root) {
    static final Sources CURRENT = new Sources(Path.of("").toAbsolutePath());

    private static final String FILES = "package.json src/main/js src/main/python src/docs/reference/elements.md";

    /** Unpacks them from the Git history into the folder. */
    static Sources ofPreviousRelease(Path folder) throws IOException, InterruptedException {
        return unpack("git archive \"$(src/build/previous-release.sh --commit)\"", folder);
    }

    static Sources copyOfCurrent(Path folder) throws IOException, InterruptedException {
        return unpack("tar c", folder);
    }

    private static Sources unpack(String archiver, Path folder) throws IOException, InterruptedException {
        String script = archiver + " " + FILES + " | tar x -C \"$0\"";
        Programs.run("bash", "-o", "pipefail", "-c", script, folder.toString());
        return new Sources(folder);
    }

    List<String> pythonNames() throws IOException, InterruptedException {
        return namesFrom("python3", "src/test/python/public_names.py");
    }

    List<String> elementNames() throws IOException, InterruptedException {
        return namesFrom(NodeRuntime.executable().toString(), "src/test/js/programs/element-names.mjs");
    }

    private List<String> namesFrom(String interpreter, String script) throws IOException, InterruptedException {
        ProcessBuilder program = new ProcessBuilder(interpreter, script, root.toString());
        return Programs.run(program.redirectError(Redirect.INHERIT)).lines().toList();
    }
}
