// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rtmlocks.harness.Futures;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** An HTTP server on loopback that records the requests of webhooks. */
public final class Receiver implements AutoCloseable {

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final int port;
    private volatile Consumer<HttpServerResponse> responder =
            response -> response.setStatusCode(204).end();

    /** A request as it arrived. */
    public record Request(String path, MultiMap headers, String body) {

        public JsonObject event() {
            return new JsonObject(body);
        }

        /** Checks the signatures as the specification tells a receiver to. */
        public boolean isSignedWith(String secret) {
            String content = headers.get("webhook-id") + "." + headers.get("webhook-timestamp") + "." + body;
            try {
                Mac mac = Mac.getInstance("HmacSHA256");
                mac.init(new SecretKeySpec(Base64.getDecoder().decode(secret.replace("whsec_", "")), "HmacSHA256"));
                String expected = "v1," + Base64.getEncoder().encodeToString(mac.doFinal(content.getBytes(UTF_8)));
                return List.of(headers.get("webhook-signature").split(" ")).contains(expected);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    public Receiver() {
        port = Futures.await(vertx.createHttpServer()
                        .requestHandler(request -> request.body().onSuccess(body -> {
                            Consumer<HttpServerResponse> present = responder;
                            requests.add(new Request(request.path(), request.headers(), body.toString()));
                            present.accept(request.response());
                        }))
                        .listen(0, "127.0.0.1"))
                .actualPort();
    }

    /** A valid secret that consists of one letter. */
    public static String secret(char letter) {
        return "whsec_" + String.valueOf(letter).repeat(32);
    }

    public String url() {
        return "http://127.0.0.1:" + port + "/hooks";
    }

    public void respondWith(Consumer<HttpServerResponse> newResponder) {
        responder = newResponder;
    }

    /** Answers 400 to the requests that contain this text, and 204 to all others. */
    public void refuseBodiesWith(String text) {
        responder = response -> response.setStatusCode(
                        requests.get(requests.size() - 1).body().contains(text) ? 400 : 204)
                .end();
    }

    /** In the order of their arrival. */
    public List<Request> requests() {
        return List.copyOf(requests);
    }

    @Override
    public void close() {
        Futures.await(vertx.close());
    }
}
