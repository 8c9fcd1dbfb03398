// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.rtmlocks.bus.SharedNodeState;
import io.rtmlocks.config.Config;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.Meters;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpGuardTest {

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, /health/serving, '', false",
        "192.0.2.1, /health/serving, 198.51.100.1, true",
        "192.0.2.1, /sdk/rtm-locks.js, '', true",
        "192.0.2.2, /health/serving, '', true"
    })
    void flood_delaysAllButTheOwnHealthChecksOfATrustedProxy(
            String peer, String path, String client, boolean isDelayed) {
        NodeClocks frozen = new NodeClocks(() -> 0, () -> 0, new Random(0));
        NodeLimits limits = NodeLimits.of(
                Config.of(Map.of("http.trustedProxies", "192.0.2.1")),
                100,
                new SharedNodeState().connectionMemory(),
                frozen);
        HttpGuard guard =
                new HttpGuard(peer, limits, new LimitReports(Meters.unexported(), () -> 0), Runnable::run, () -> 0);
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.HEAD, path);
        request.headers().set("X-Forwarded-For", client);

        assertThat(guard.delayMillis(request)).isZero();
        guard.chargeFloodLimit(1_000_000);

        assertThat(guard.delayMillis(request) > 0).isEqualTo(isDelayed);
    }
}
