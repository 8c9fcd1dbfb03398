// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Makes a {@link LocksClient}. */
public final class ClientBuilder {
    /** The settings of one client. Later calls of the builder do not change them. */
    record Settings(
            List<URI> urls,
            String userId,
            @Nullable String token,
            @Nullable Supplier<String> tokenSupplier,
            Duration connectTimeout,
            Duration requestTimeout,
            BiConsumer<LinkState, String> linkListener,
            Consumer<Frame> sessionListener) {}

    private static final int PORT_MAX = 65_535;

    private final List<URI> urls = new ArrayList<>();
    private final String userId;
    private String channelType = "MESSAGE";
    private @Nullable String token;
    private @Nullable Supplier<String> tokenSupplier;
    private Duration connectTimeout = Duration.ofSeconds(10);
    private Duration requestTimeout = Duration.ofSeconds(30);
    private BiConsumer<LinkState, String> linkListener = (state, reason) -> {};
    private Consumer<Frame> sessionListener = event -> {};
    private @Nullable HttpClient http;
    private @Nullable SSLContext tls;

    ClientBuilder(String userId) {
        this.userId = Objects.requireNonNull(userId, "userId");
    }

    /**
     * Adds a node. The client tries the next one whenever a connection ends or cannot be made, and after them those that the service names.
     *
     * @param url such as {@code wss://locks.example.com/rtm}; without a path, {@code /rtm}
     * @throws IllegalArgumentException if it is no such URL; the message says why
     */
    public ClientBuilder url(String url) {
        urls.add(nodeUrl(Objects.requireNonNull(url, "url")));
        return this;
    }

    static URI nodeUrl(String url) {
        URI uri = URI.create(url);
        String scheme = String.valueOf(uri.getScheme());
        if (!(scheme.equals("ws") || scheme.equals("wss"))) {
            throw new IllegalArgumentException(url + ": expected ws://HOST:PORT/rtm or wss://HOST:PORT/rtm");
        }
        if (uri.getHost() == null || uri.getPort() > PORT_MAX) {
            throw new IllegalArgumentException(url + ": expected HOST:PORT after " + scheme
                    + "://, with a host name of letters, digits, '-' and '.', and a port up to " + PORT_MAX);
        }
        boolean hasPath = uri.getRawPath() != null && uri.getRawPath().length() > 1;
        return hasPath ? uri : URI.create(scheme + "://" + uri.getRawAuthority() + "/rtm");
    }

    /** The login token, for a service that asks for one. */
    public ClientBuilder token(@Nullable String loginToken) {
        token = loginToken;
        return this;
    }

    /**
     * The client calls the supplier at the first login, and before a token expires. The supplier may block or fail: when it throws, or the
     * service refuses the token, the client calls it again with backoff.
     */
    public ClientBuilder tokenSupplier(Supplier<String> supplier) {
        tokenSupplier = supplier;
        return this;
    }

    /** The channels of this client have the type {@code STREAM}. */
    public ClientBuilder stream() {
        channelType = "STREAM";
        return this;
    }

    /** How long an attempt to connect and log in may take. 10 seconds by default. */
    public ClientBuilder connectTimeout(Duration limit) {
        connectTimeout = limit;
        return this;
    }

    /** How long a request may stay without a reply, also while there is no connection. 30 seconds by default. */
    public ClientBuilder requestTimeout(Duration limit) {
        requestTimeout = limit;
        return this;
    }

    /** Decides which certificates of nodes the client trusts. Without it, those that the JDK trusts. */
    public ClientBuilder sslContext(SSLContext context) {
        tls = context;
        return this;
    }

    /**
     * Connects with this {@code HttpClient}, such as for a proxy that asks for a password. The JDK finishes its handshakes on the common
     * pool, so a program that keeps the pool busy delays them. Without this option the client uses threads of its own, and the proxy
     * that the system properties name.
     */
    public ClientBuilder httpClient(HttpClient client) {
        http = client;
        return this;
    }

    /** Is called when the state of the connection changes, with a reason for a person. */
    public ClientBuilder onLinkChange(BiConsumer<LinkState, String> listener) {
        linkListener = listener;
        return this;
    }

    /** Is called with the events for this client alone, such as {@code LOCK_LOST} and {@code LOCK_ENDING}. */
    public ClientBuilder onSessionEvent(Consumer<Frame> listener) {
        sessionListener = listener;
        return this;
    }

    /** Returns at once. The client connects in the background, for as long as it takes, and requests wait for it. */
    public LocksClient open() {
        Transport transport = http == null ? new SocketTransport(tls) : new HttpClientTransport(http);
        return open(new ClientThread(), transport, new Random());
    }

    LocksClient open(EventLoop loop, Transport transport, RandomGenerator random) {
        Settings settings = new Settings(
                List.copyOf(urls),
                userId,
                token,
                tokenSupplier,
                connectTimeout,
                requestTimeout,
                linkListener,
                sessionListener);
        return new LocksClient(new SessionProtocol(settings, new Scheduler(loop, random), transport), channelType);
    }

    /**
     * Waits for the login.
     *
     * @throws LocksException if the service refuses it, or does not reply within the time limit
     */
    public LocksClient connect() {
        return logIn(open());
    }

    /** As {@link #connect()}, with a clock and a network of a test: {@code io.rtmlocks.testing} has both. */
    public LocksClient connect(EventLoop loop, Transport transport) {
        return logIn(open(loop, transport, new Random()));
    }

    private static LocksClient logIn(LocksClient client) {
        try {
            client.awaitLogin();
            return client;
        } catch (LocksException e) {
            client.close();
            throw e;
        }
    }
}
