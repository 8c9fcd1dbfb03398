// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.config.Config;
import io.rtmlocks.config.ConfigKey;
import io.rtmlocks.config.NodeAccess;
import io.rtmlocks.config.Purpose;
import io.rtmlocks.config.ResolvedSettings;
import io.rtmlocks.node.PortDiagnosis;
import io.rtmlocks.shard.storage.FolderAccess;
import io.rtmlocks.shard.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands {@code config default}, {@code config check} and {@code config show}. */
@Command(name = "config", description = "Prints or checks the configuration.")
final class ConfigCommand extends CommandGroup {
    private static final String DEFAULT_FILE_RESOURCE = "/conf/rtm-locks.yaml";

    @Command(name = "default", description = "Prints a configuration file that documents every setting.")
    void printDefault() throws IOException {
        try (InputStream file = ConfigCommand.class.getResourceAsStream(DEFAULT_FILE_RESOURCE)) {
            out().printLines(new String(file.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Command(
            name = "check",
            description = {
                "Validates the configuration as serve does, and lists every problem.",
                "If the configuration is valid, the exit status is 0, and the command also reports what would"
                        + " keep a node from starting on this machine right now: a port in use, or no write access to"
                        + " data.dir. Run it as the user that runs the node."
            })
    void check(@Mixin FileOption config) {
        ResolvedSettings resolved = config.resolve();
        Config settings = resolved.toConfig(Purpose.SERVE);
        out().println("The configuration is valid.");
        resolved.secretWarnings().forEach(warning -> err().println("Warning: " + warning));
        List<String> obstacles = new ArrayList<>();
        PortDiagnosis.problems(settings).forEach(problem -> obstacles.add(problem.message()));
        try {
            FolderAccess.check(Path.of(settings.data().dir()));
        } catch (StorageException e) {
            obstacles.add(String.valueOf(e.getMessage()));
        }
        if (!obstacles.isEmpty()) {
            err().println("However, a node could not start on this machine right now:");
            obstacles.forEach(each -> err().println("- " + each));
        }
    }

    @Command(
            name = "show",
            description = "Prints every setting with its value and source. For secrets, prints only the length.")
    void show(@Mixin FileOption config) {
        ResolvedSettings settings = config.resolve();
        settings.toConfig();
        String section = "";
        for (ConfigKey key : ConfigKey.values()) {
            if (!key.section().equals(section)) {
                section = key.section();
                out().println(section + ":");
            }
            out().println("  " + key.settingName() + ": " + withoutQuotes(settings.displayedValue(key)) + "  # "
                    + settings.sourceOf(key));
        }
        settings.displayedWebhooks().forEach(line -> out().println(line));
    }

    /** Removes the quotes from a value that needs none in YAML. */
    private static String withoutQuotes(String value) {
        return value.matches("\"[A-Za-z0-9][A-Za-z0-9.-]*\"") ? value.substring(1, value.length() - 1) : value;
    }

    /** The option {@code --config}, for every command that reads the configuration file. */
    static final class FileOption extends ConsoleCommand {
        private static final Path DEFAULT_PATH = Path.of("conf/rtm-locks.yaml");

        @Option(
                names = {"-c", "--config"},
                paramLabel = "FILE",
                description =
                        "The configuration file. Default: conf/rtm-locks.yaml, if it exists. Environment variables (RTM_…) "
                                + "override it.")
        private @Nullable Path file;

        private @Nullable NodeAccess access;

        private @Nullable Path path() {
            return file == null && Files.exists(DEFAULT_PATH) ? DEFAULT_PATH : file;
        }

        ResolvedSettings resolve() {
            return ResolvedSettings.read(path(), environment(), Map.of());
        }

        /** A mistake in a file that the user has named must not lead the command to another node. */
        NodeAccess nodeAccess() {
            return nodeAccess(file != null);
        }

        NodeAccess nodeAccess(boolean isStrict) {
            if (access == null) {
                access = new NodeAccess(path(), nonEmptyVariables(), isStrict);
            }
            return access;
        }

        Config read() {
            return resolve().toConfig();
        }
    }
}
