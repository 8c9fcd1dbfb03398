// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.Tags;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On the port for clients, a load balancer sees which nodes serve, and nothing else of the management port. */
@Tag(Tags.SLOW)
class LoadBalancerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void nodeThatDoesNotServe_isLeftOut() throws Exception {
        try (RunningCluster cluster = RunningCluster.of(3)) {
            assertThat(get(cluster, 0, "/health/ready").statusCode()).isEqualTo(200);
            for (String path : new String[] {"/health/live", "/health/started", "/metrics", "/admin"}) {
                assertThat(get(cluster, 0, path).statusCode()).as(path).isEqualTo(404);
            }

            RunningCluster.await(cluster.node(1).drain());
            assertThat(isServing(cluster, 1)).isFalse();
            assertThat(isServing(cluster, 0)).isTrue();

            cluster.stop(1);
            cluster.stop(2);
            await().atMost(TIMEOUT).until(() -> !isServing(cluster, 0));
            assertThat(get(cluster, 0, "/health/ready").body()).isEqualTo("{\"status\":\"not ready\"}");
        }
    }

    private boolean isServing(RunningCluster cluster, int node) throws IOException, InterruptedException {
        try {
            return get(cluster, node, "/health/ready").statusCode() == 200;
        } catch (ConnectException e) {
            return false;
        }
    }

    private HttpResponse<String> get(RunningCluster cluster, int node, String path)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + cluster.node(node).httpPort() + path);
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
}
