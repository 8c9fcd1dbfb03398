// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.config.Config;
import io.rtmlocks.tls.TrustedAuthorities;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code health}: asks a node whether it is ready, for container health checks and scripts. */
@Command(
        name = "health",
        description = {
            "Prints the state of a node: ready, limited or not ready, with the reasons.",
            "The exit status is 0 if the node is ready or limited, and 1 otherwise."
        })
final class HealthCommand extends ConsoleCommand implements Callable<Integer> {
    private static final int TIMEOUT_MS = 3_000;

    @Mixin
    private final ConfigCommand.FileOption config = new ConfigCommand.FileOption();

    @Option(
            names = "--url",
            paramLabel = "URL",
            description =
                    "The management address of the node, such as http://127.0.0.1:9080, or the URL of one of its health "
                            + "checks. Default: the address in the configuration.")
    private @Nullable URI url;

    @Option(
            names = "--stoppable",
            description = "Ask instead whether every shard goes on if the node stops now. The exit status is 0 if so.")
    private boolean asksStoppable;

    @Override
    public Integer call() throws FailedException {
        URI given = url == null ? configuredHealthUrl() : withPath(requireHttp(url));
        URI healthUrl = asksStoppable ? given.resolve("stoppable") : given;
        try {
            return checkHealth(healthUrl);
        } catch (IOException | ClassCastException | IllegalArgumentException e) {
            throw new FailedException("No answer from " + healthUrl + ": " + e.getMessage());
        }
    }

    private static URI withPath(URI url) {
        return url.getPath().isEmpty() || url.getPath().equals("/") ? url.resolve("/health/ready") : url;
    }

    private int checkHealth(URI healthUrl) throws IOException {
        TrustedAuthorities.installFor(healthUrl.toString());
        HttpURLConnection connection = (HttpURLConnection) healthUrl.toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        if (connection.getResponseCode() == HttpURLConnection.HTTP_NOT_FOUND) {
            throw new IOException(
                    "no health check was found at this URL. Check that --url is the management port of a node");
        }
        boolean isReady = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        try (InputStream body = isReady ? connection.getInputStream() : connection.getErrorStream()) {
            String text = body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8);
            out().printLines(text);
        }
        return isReady ? ExitStatus.OK : ExitStatus.FAILED;
    }

    private URI configuredHealthUrl() {
        Config.ManagementSettings management = config.read().management();
        return URI.create(management.url(management.port()) + "health/ready");
    }
}
