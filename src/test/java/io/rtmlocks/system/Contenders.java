// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.ClientBuilder;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.js.NodeRuntime;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;

/** Real clients with their default options. Each queues for the lock {@code l} of a channel, and keeps it until it is stopped. */
final class Contenders implements AutoCloseable {

    static final String GRANTED = "granted";

    enum Kind {
        JAVA,
        JAVASCRIPT,
        JAVASCRIPT_OVER_HTTP
    }

    private final SSLContext tls;
    private final PrintStream scriptInput;
    private final Map<String, LocksClient> javaClients = new HashMap<>();
    private final Map<String, List<String>> eventsByUser = new ConcurrentHashMap<>();

    /** @param tls trusts the certificate */
    Contenders(Path certificate, SSLContext tls) throws IOException {
        this.tls = tls;
        ProcessBuilder builder = new ProcessBuilder(
                        NodeRuntime.executable().toString(), "src/test/js/programs/contenders.mjs")
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("NODE_EXTRA_CA_CERTS", certificate.toString());
        Process script = builder.start();
        scriptInput = new PrintStream(script.getOutputStream(), true, UTF_8);
        new Thread(() -> script.inputReader(UTF_8)
                        .lines()
                        .map(line -> line.split(" ", 2))
                        .forEach(parts -> eventsOf(parts[0]).add(parts[1])))
                .start();
    }

    /** @return the id of its user */
    String start(Kind kind, List<String> urls, String channel) {
        String user = "user" + eventsByUser.size();
        List<String> events = eventsOf(user);
        String token = ClientNetwork.loginToken(user);
        if (kind != Kind.JAVA) {
            scriptInput.println(JsonObject.of(
                    "userId",
                    user,
                    "token",
                    token,
                    "url",
                    urls,
                    "channel",
                    channel,
                    "overHttp",
                    kind == Kind.JAVASCRIPT_OVER_HTTP));
            return user;
        }
        ClientBuilder builder = LocksClient.builder(urls.get(0), user)
                .shuffleUrls(false)
                .token(token)
                .sslContext(tls);
        urls.stream().skip(1).forEach(builder::url);
        LocksClient client = builder.connect();
        javaClients.put(user, client);
        var _ = client.acquireAsync(channel, "l", AcquireOptions.CREATE).whenComplete((grant, failure) -> {
            events.add(grant == null ? "ended: " + failure : GRANTED);
            if (grant != null) {
                grant.onLost(cause -> events.add("ended: " + cause));
            }
        });
        return user;
    }

    void stop(String user) {
        LocksClient client = javaClients.remove(user);
        if (client == null) {
            scriptInput.println(JsonObject.of("userId", user));
        } else {
            client.close();
        }
    }

    @Override
    public void close() {
        javaClients.values().forEach(LocksClient::close);
        scriptInput.close();
    }

    /** What the client has told its application so far. */
    List<String> eventsOf(String user) {
        return eventsByUser.computeIfAbsent(user, any -> new CopyOnWriteArrayList<>());
    }
}
