// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.js.NodeRuntime;
import io.rtmlocks.support.tls.TestCertificate;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each proxy, set up as its file says, carries 5,000 open pages and still accepts requests. {@code .ci/deep operating} runs it. */
@Tag(Tags.EXTERNAL)
class ProxyCapacitySuite {
    private static final int PAGES = 5_000;

    /** Has the proxy's configuration, and its log unless that goes to standard error. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    /** With fewer heartbeats, because one machine runs the node, the proxy and all pages. */
    private static RunningNode startNode() {
        return RunningNode.with(
                "http.trustedProxies", "127.0.0.1",
                "session.heartbeatMs", "25000",
                "session.offlineAfterMs", "120000");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NGINX_WITH_FIREWALL")
    @Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void proxy_carriesAllPages(ReverseProxy.Kind kind) throws Exception {
        TestCertificate certificate = new TestCertificate(directory, "localhost");
        try (RunningNode node = startNode();
                ReverseProxy proxy = new ReverseProxy(
                        kind,
                        List.of("127.0.0.1:" + node.port()),
                        node.node().managementPort(),
                        certificate,
                        directory)) {
            ProcessBuilder pages = new ProcessBuilder(
                            NodeRuntime.executable().toString(),
                            "src/test/js/programs/open-pages.js",
                            proxy.url().replace("https:", "wss:") + "/rtm",
                            String.valueOf(PAGES))
                    .redirectErrorStream(true);
            pages.environment()
                    .put("NODE_EXTRA_CA_CERTS", certificate.certificate().toString());
            Process process = pages.start();
            try {
                List<String> problems = process.inputReader(UTF_8)
                        .lines()
                        .takeWhile(line -> !line.equals("ready"))
                        .toList();
                assertThat(problems).as("the proxy's files are in " + directory).isEmpty();

                await().until(node.node()::clientCount, count -> count >= PAGES);
                proxy.newClient().get("openapi.yaml").expect(200);
            } finally {
                process.destroyForcibly().waitFor();
            }
        }
    }
}
