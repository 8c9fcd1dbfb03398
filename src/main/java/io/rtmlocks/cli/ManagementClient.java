// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.config.ConfigKey;
import io.rtmlocks.outbound.HttpUrl;
import io.rtmlocks.outbound.OutboundClient;
import io.rtmlocks.outbound.OutboundSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a command to the management port of a node, and waits for the responses. */
final class ManagementClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final OutboundClient client;

    ManagementClient(HttpUrl url, Map<String, String> environment) {
        String authority = environment.getOrDefault(ConfigKey.OUTBOUND_TLS_AUTHORITY.environmentVariable(), "");
        client = new OutboundClient(url, new OutboundSettings(authority.strip(), "", List.of()), TIMEOUT);
    }

    /** @param body of a POST; null for a GET */
    OutboundClient.Response send(String pathAndQuery, Map<String, String> headers, @Nullable String body)
            throws ConsoleCommand.FailedException, InterruptedException {
        try {
            return client.send(pathAndQuery, headers, body, Integer.MAX_VALUE).get();
        } catch (ExecutionException e) {
            throw new ConsoleCommand.FailedException("No answer from " + OutboundClient.messageOf(e)
                    + ". Check that --url is the management port of a running node.");
        }
    }
}
