// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.NetworkLine;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Connects the clients of a fault test to the nodes. One client in four connects through a {@link NetworkLine}. */
final class ClientNetwork implements AutoCloseable {

    static final String SECRET = "the secret of the fault tests, with more than 32 bytes";
    private static final int CLIENTS_MAX = 500;
    private static final int DELAYED_ONE_IN = 4;
    private static final long DELAY_MS = 15;
    private static final long TOKEN_SECONDS = 7_200;

    private final Vertx vertx = Vertx.vertx();
    private final WebSocketClient webSockets =
            vertx.createWebSocketClient(new WebSocketClientOptions().setMaxConnections(CLIENTS_MAX));
    private final List<SocketAddress> directAddresses;
    private final List<SocketAddress> delayedAddresses;

    ClientNetwork(List<NodeAddresses> addresses) {
        directAddresses = addresses.stream()
                .map(address -> SocketAddress.inetSocketAddress(address.webPort(), address.webHost()))
                .toList();
        delayedAddresses = IntStream.range(0, directAddresses.size())
                .mapToObj(node -> NetworkLine.loopback(NetworkLine.open(vertx, directAddresses.get(node), 2 * DELAY_MS)
                        .port()))
                .toList();
    }

    int size() {
        return directAddresses.size();
    }

    Vertx vertx() {
        return vertx;
    }

    WebSocketClient webSockets() {
        return webSockets;
    }

    SocketAddress address(String user, int node) {
        return Math.floorMod(user.hashCode(), DELAYED_ONE_IN) == 0
                ? delayedAddresses.get(node)
                : directAddresses.get(node);
    }

    SocketAddress directAddress(int node) {
        return directAddresses.get(node);
    }

    static String loginToken(String user) {
        long now = System.currentTimeMillis() / 1_000;
        String content = encodeJson(new JsonObject().put("alg", "HS256").put("typ", "JWT")) + "."
                + encodeJson(new JsonObject().put("sub", user).put("iat", now).put("exp", now + TOKEN_SECONDS));
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(SECRET.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
            return content + "." + encodeBase64(mac.doFinal(content.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String encodeJson(JsonObject json) {
        return encodeBase64(json.encode().getBytes(StandardCharsets.UTF_8));
    }

    private static String encodeBase64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @Override
    public void close() {
        Futures.await(vertx.close());
    }
}
