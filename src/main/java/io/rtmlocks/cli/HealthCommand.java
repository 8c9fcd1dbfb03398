// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.support.outbound.HttpUrl;
import io.rtmlocks.support.outbound.OutboundClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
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
    public Integer call() throws FailedException, InterruptedException {
        HttpUrl node =
                requireHttp(url == null ? URI.create(config.nodeAccess(true).managementUrl()) : url);
        URI given = withPath(URI.create(node.pathAndQuery()));
        URI check = asksStoppable ? given.resolve("stoppable") : given;
        Answer answer =
                !node.isTls() && node.host().matches("[0-9.]+|\\[.*") ? askAddress(node, check) : ask(node, check);
        if (answer.status() == HttpURLConnection.HTTP_NOT_FOUND) {
            throw new FailedException("No answer from " + node + check
                    + ": no health check was found at this URL. Check that --url is the management port of a node");
        }
        out().printLines(answer.text());
        return answer.status() == HttpURLConnection.HTTP_OK ? ExitStatus.OK : ExitStatus.FAILED;
    }

    private record Answer(int status, String text) {}

    private Answer ask(HttpUrl node, URI check) throws FailedException, InterruptedException {
        OutboundClient.Response response =
                new ManagementClient(node, config.nodeAccess()).send(check.toString(), Map.of(), null);
        return new Answer(response.status(), response.body().toString());
    }

    /**
     * Sends the request with the JDK's own HTTP client, which is enough for plain HTTP to an IP address. A container's health check runs
     * this command every few seconds, and loading the Vert.x client would triple the CPU time of each run.
     */
    private static Answer askAddress(HttpUrl node, URI check) throws FailedException {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create(node.toString() + check).toURL().openConnection();
            connection.setConnectTimeout(TIMEOUT_MS);
            connection.setReadTimeout(TIMEOUT_MS);
            int status = connection.getResponseCode();
            try (InputStream body =
                    status == HttpURLConnection.HTTP_OK ? connection.getInputStream() : connection.getErrorStream()) {
                return new Answer(status, body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new FailedException("No answer from " + node + check + ": " + e.getMessage());
        }
    }

    private static URI withPath(URI target) {
        return target.getPath().equals("/") ? target.resolve("/health/ready") : target;
    }
}
