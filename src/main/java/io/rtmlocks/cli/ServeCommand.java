// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.cli.process.ProcessSignals;
import io.rtmlocks.config.Config;
import io.rtmlocks.config.HeapShares;
import io.rtmlocks.config.ManagementTokenFile;
import io.rtmlocks.config.Purpose;
import io.rtmlocks.config.ResolvedSettings;
import io.rtmlocks.config.Secret;
import io.rtmlocks.gateway.web.DemoNodes;
import io.rtmlocks.node.ProcessLimits;
import io.rtmlocks.shard.storage.FolderDisk;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.telemetry.LogEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code serve}: runs a node with the given configuration. */
@Command(
        name = "serve",
        description = {
            "Runs a node until SIGTERM or SIGINT, then drains it.",
            "It needs data.dir, and a key for login tokens unless auth.mode is none.",
            "SIGHUP reloads nothing, and stops only a node in the foreground of a terminal."
        })
final class ServeCommand extends ConsoleCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(ServeCommand.class);

    @Mixin
    private final ConfigCommand.FileOption config = new ConfigCommand.FileOption();

    @Override
    public Integer call() throws InterruptedException, StorageException {
        ResolvedSettings resolved = config.resolve();
        Config settings = resolved.toConfig(Purpose.SERVE);
        settings.log().apply();
        // In the background, ignore SIGHUP, which tools for log rotation and certificate renewal send to ask for a
        // reload. In the foreground, SIGHUP means that the terminal has closed, so it still stops the node.
        if (!ProcessSignals.isInForeground()) {
            ProcessSignals.onHangUp(() -> LogEvent.SIGHUP_IGNORED.log(LOG));
        }
        return new NodeProcess(List.of(withManagementToken(settings)), DemoNodes.NONE, List.of(), this)
                .run(() -> logWarnings(resolved, settings));
    }

    /** A node whose disk is full still starts, because its clients need it, but then nobody knows its token. */
    private static Config withManagementToken(Config settings) throws StorageException {
        if (!settings.management().token().isEmpty()) {
            return settings;
        }
        Path folder = Path.of(settings.data().dir()).toAbsolutePath();
        FolderDisk.create(folder).close();
        ManagementTokenFile file = new ManagementTokenFile(folder);
        String newToken = Secret.random();
        try {
            return settings.withManagementToken(file.readOrStore(newToken));
        } catch (IOException e) {
            LogEvent.MANAGEMENT_TOKEN_NOT_STORED.log(LOG, "file", file.path(), "why", e);
            return settings.withManagementToken(newToken);
        }
    }

    private static void logWarnings(ResolvedSettings resolved, Config settings) {
        resolved.secretWarnings().forEach(warning -> LogEvent.SECRET_AMBIGUOUS.log(LOG, "why", warning));
        boolean isDefault =
                settings.limits().connections() == HeapShares.current().connections();
        ProcessLimits.current().check(settings, isDefault);
    }
}
