// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.web;

import io.rtmlocks.support.text.BundledFiles;
import io.rtmlocks.telemetry.FailureScope;
import io.rtmlocks.telemetry.ServiceState;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URL;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves files from the jar: the demo at {@code /}, the manual under {@code /manual}, and the SDK under {@code /sdk}
 * (protocol/http-transport.md). Also serves the keys that verify tickets, and whether the node is ready. Reads each file once, and keeps it
 * for all gateways of the node. Thread-safe.
 *
 * <p>The static handler of Vert.x Web is not used. It also serves files from the working directory, sends no {@code ETag}, and unpacks the
 * jar's files into a temporary folder, which a killed node leaves behind.
 */
public final class StaticFiles {

    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'self'; connect-src 'self' ws: wss: http: https:; frame-ancestors 'none'";

    private static final String DEMO_ROOT = "/web-demo";
    private static final String MANUAL = "/manual";
    private static final String NOT_FOUND_PAGE = DEMO_ROOT + MANUAL + "/not-found.html";

    /**
     * Lets browsers use a cached SDK while they revalidate it, so that a reload does not wait. After an upgrade, a page that needs a file
     * which it has not cached can therefore get files of two releases until the cached ones are revalidated.
     */
    private static final String SDK_CACHE_CONTROL = "max-age=300, stale-while-revalidate=86400";

    private static final String TICKET_KEYS = "/.well-known/jwks.json";
    private static final String READINESS = "/health/ready";
    private static final String SERVING = "/health/serving";

    /** Serves only files with these endings, so never a directory. */
    private static final Map<String, String> CONTENT_TYPES = Map.ofEntries(
            Map.entry("html", "text/html; charset=utf-8"),
            Map.entry("md", "text/html; charset=utf-8"),
            Map.entry("css", "text/css; charset=utf-8"),
            Map.entry("js", "text/javascript; charset=utf-8"),
            Map.entry("mjs", "text/javascript; charset=utf-8"),
            Map.entry("ts", "text/plain; charset=utf-8"),
            Map.entry("jsx", "text/plain; charset=utf-8"),
            Map.entry("vue", "text/plain; charset=utf-8"),
            Map.entry("txt", "text/plain; charset=utf-8"),
            Map.entry("json", "application/json"),
            Map.entry("map", "application/json"),
            Map.entry("tgz", "application/gzip"),
            Map.entry("png", "image/png"),
            Map.entry("svg", "image/svg+xml"));

    private final Map<String, StaticFile> files = new ConcurrentHashMap<>();
    private final LongConsumer onCached;

    /** @param onCached gets the size of each file that stays in memory, on any thread */
    public StaticFiles(LongConsumer onCached) {
        this.onCached = onCached;
    }

    /**
     * @param nodesJson see {@link DemoNodes}; null to serve neither the demo nor the manual
     * @param ticketKeys the present keys, as a JSON Web Key Set
     * @param service tells a load balancer whether it may send clients to this node
     */
    public Router router(
            Vertx vertx, @Nullable Buffer nodesJson, Supplier<JsonObject> ticketKeys, Supplier<ServiceState> service) {

        Router router = Router.router(vertx);
        router.errorHandler(HttpURLConnection.HTTP_INTERNAL_ERROR, StaticFiles::sendBadRequest);
        readRoute(router, "/*").handler(StaticFiles::addSecurityHeaders);
        readRoute(router, "/sdk/*").handler(StaticFiles::allowAnyOrigin).handler(routing -> {
            routing.response().putHeader(HttpHeaders.CACHE_CONTROL, SDK_CACHE_CONTROL);
            serve(routing, "");
        });
        readRoute(router, TICKET_KEYS).handler(StaticFiles::allowAnyOrigin).handler(routing -> {
            routing.response().putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPES.get("json"));
            new StaticFile(ticketKeys.get().toBuffer()).send(routing.request());
        });
        readRoute(router, READINESS)
                .handler(routing -> sendHealth(routing.response(), service.get(), ServiceState::isReady));
        readRoute(router, SERVING)
                .handler(routing -> sendHealth(routing.response(), service.get(), ServiceState::isServing));
        if (nodesJson != null) {
            files.put(DEMO_ROOT + "/nodes.json", new StaticFile(nodesJson));
            readRoute(router, "/*").handler(this::serveDemo).failureHandler(this::explainNotFound);
        }
        return router;
    }

    private static Route readRoute(Router router, String path) {
        return router.route(path).method(HttpMethod.GET).method(HttpMethod.HEAD);
    }

    private static void addSecurityHeaders(RoutingContext routing) {
        routing.response()
                .putHeader("Content-Security-Policy", CONTENT_SECURITY_POLICY)
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("Referrer-Policy", "no-referrer")
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-cache");
        routing.next();
    }

    /** Answers the router's internal errors with 400, because only a malformed request can fail before a handler reads a file. */
    private static void sendBadRequest(RoutingContext routing) {
        routing.response().setStatusCode(HttpURLConnection.HTTP_BAD_REQUEST).end();
    }

    /** Answers a health check. The reason for the status is omitted, because it names other nodes. The management port reports it. */
    private static void sendHealth(HttpServerResponse response, ServiceState state, Predicate<ServiceState> check) {
        response.setStatusCode(check.test(state) ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_UNAVAILABLE)
                .putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPES.get("json"))
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
                .end(new JsonObject().put("status", state.status().text()).toBuffer());
    }

    /** Pages of any origin may import the SDK and read the keys. */
    private static void allowAnyOrigin(RoutingContext routing) {
        routing.response().putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, "*");
        routing.next();
    }

    private void serveDemo(RoutingContext routing) {
        if (routing.normalizedPath().equals(MANUAL)) {
            // The location is relative, because a proxy may add a path.
            routing.redirect("manual/").onFailure(FailureScope.TASK::report);
        } else {
            serve(routing, DEMO_ROOT);
        }
    }

    /** Gives a browser that asks for an unknown page the manual's search and contents. */
    private void explainNotFound(RoutingContext routing) {
        String accepted = routing.request().getHeader(HttpHeaders.ACCEPT);
        boolean wantsPage = accepted != null && accepted.contains("text/html");
        if (routing.statusCode() != HttpURLConnection.HTTP_NOT_FOUND || !wantsPage) {
            routing.next();
            return;
        }
        long slashes = routing.request().path().chars().filter(c -> c == '/').count();
        String root = "../".repeat((int) Math.max(0, slashes - 1));
        content(routing.vertx(), NOT_FOUND_PAGE)
                .map(page -> page.orElseThrow().content.toString().replace("{root}", root))
                .onSuccess(html -> routing.response()
                        .setStatusCode(HttpURLConnection.HTTP_NOT_FOUND)
                        .putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPES.get("html"))
                        .end(html))
                .onFailure(_ -> routing.next());
    }

    private void serve(RoutingContext routing, String root) {
        String path = root + routing.normalizedPath();
        String name = path.endsWith("/") ? path + "index.html" : path;
        String type = CONTENT_TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        if (type == null || name.contains("..")) {
            routing.fail(HttpURLConnection.HTTP_NOT_FOUND);
            return;
        }
        routing.response().putHeader(HttpHeaders.CONTENT_TYPE, type);
        content(routing.vertx(), name)
                .onSuccess(found ->
                        found.ifPresentOrElse(file -> file.send(routing.request()), () -> sendNotFound(routing, name)))
                .onFailure(e -> routing.fail(HttpURLConnection.HTTP_UNAVAILABLE, e));
    }

    /**
     * Answers with 404. A project's package-lock.json may name the SDK package of a release that this node does not have, so for a package
     * the response has advice in the field {@code error}, which npm displays.
     */
    private void sendNotFound(RoutingContext routing, String name) {
        StaticFile latest = files.get(SdkPackage.LATEST);
        if (latest == null || !name.matches("/sdk/.*[.]tgz")) {
            routing.fail(HttpURLConnection.HTTP_NOT_FOUND);
            return;
        }
        String error = "this node has the release " + latest.location
                + ". Keep the package in your project to install it without a node:"
                + " download /sdk/rtm-locks.tgz, and run npm install ./rtm-locks.tgz";
        routing.response()
                .setStatusCode(HttpURLConnection.HTTP_NOT_FOUND)
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-cache")
                .putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPES.get("json"))
                .end(new JsonObject().put("error", error).toBuffer());
    }

    private Future<Optional<StaticFile>> content(Vertx vertx, String name) {
        StaticFile cached = files.get(name);
        return cached != null ? Future.succeededFuture(Optional.of(cached)) : vertx.executeBlocking(() -> load(name));
    }

    private Optional<StaticFile> load(String name) throws IOException {
        if (name.endsWith(".tgz")) {
            if (!files.containsKey(SdkPackage.LATEST)) {
                SdkPackage sdk = SdkPackage.read();
                StaticFile file = new StaticFile(sdk.tarball(), null, sdk.path());
                files.put(SdkPackage.LATEST, cache(sdk.path(), file));
            }
            return Optional.ofNullable(files.get(name));
        }
        Buffer content = read(name).orElse(null);
        if (content == null) {
            return Optional.empty();
        }
        // The JDK cannot write Brotli, so the build compresses the SDK's scripts.
        Buffer brotli = read(name + ".br").orElse(null);
        return Optional.of(cache(name, new StaticFile(content, brotli, "")));
    }

    /** @return the file that another thread has cached meanwhile, or else this one */
    private StaticFile cache(String name, StaticFile file) {
        return files.computeIfAbsent(name, _ -> {
            onCached.accept(file.bytes());
            return file;
        });
    }

    private static Optional<Buffer> read(String name) throws IOException {
        // A page of the manual keeps the name of its Markdown source, so that links are the same as in the repository.
        Optional<URL> found = BundledFiles.find(name.endsWith(".md") ? name + ".html" : name);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        try (InputStream file = found.get().openStream()) {
            return Optional.of(Buffer.buffer(file.readAllBytes()));
        }
    }

    /** A file as a browser gets it: compressed if that makes it smaller, and only if the browser does not have the same bytes already. */
    private static final class StaticFile {

        private final Buffer content;
        private final Buffer gzip;
        private final @Nullable Buffer brotli;
        private final String entityTag;
        private final String location;

        StaticFile(Buffer content) {
            this(content, null, "");
        }

        /** @param location the permanent URL of this content; empty if it has none */
        StaticFile(Buffer content, @Nullable Buffer brotli, String location) {
            this.location = location;
            this.content = content;
            this.gzip = gzip(content);
            this.brotli = brotli;
            CRC32 checksum = new CRC32();
            checksum.update(content.getBytes());
            this.entityTag = String.format(Locale.ROOT, "\"%08x-%x\"", checksum.getValue(), content.length());
        }

        long bytes() {
            return (long) content.length() + gzip.length() + (brotli == null ? 0 : brotli.length());
        }

        private static Buffer gzip(Buffer content) {
            ByteArrayOutputStream compressed = new ByteArrayOutputStream();
            try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
                gzip.write(content.getBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return Buffer.buffer(compressed.toByteArray());
        }

        /**
         * Sends the file, or 304 if the browser has it. {@code Content-Length} is set explicitly, so that the response to HEAD has it too.
         */
        void send(HttpServerRequest request) {
            HttpServerResponse response = request.response()
                    .putHeader(HttpHeaders.ETAG, entityTag)
                    .putHeader(HttpHeaders.VARY, HttpHeaders.ACCEPT_ENCODING);
            if (!location.isEmpty()) {
                response.putHeader(HttpHeaders.CONTENT_LOCATION, location);
            }
            // Ignore the prefix W/, because a proxy that compresses the response marks its ETag as weak.
            String known = request.getHeader(HttpHeaders.IF_NONE_MATCH);
            if (known != null && List.of(known.replace("W/", "").split(", *")).contains(entityTag)) {
                response.setStatusCode(HttpURLConnection.HTTP_NOT_MODIFIED).end();
                return;
            }
            Buffer body = content;
            if (brotli != null && accepts(request, "br")) {
                response.putHeader(HttpHeaders.CONTENT_ENCODING, "br");
                body = brotli;
            } else if (gzip.length() < content.length() && accepts(request, "gzip")) {
                response.putHeader(HttpHeaders.CONTENT_ENCODING, "gzip");
                body = gzip;
            }
            response.putHeader(HttpHeaders.CONTENT_LENGTH, String.valueOf(body.length()))
                    .end(body);
        }

        private static boolean accepts(HttpServerRequest request, String encoding) {
            String accepted = request.getHeader(HttpHeaders.ACCEPT_ENCODING);
            return accepted != null
                    && accepted.contains(encoding)
                    && !accepted.matches(".*" + encoding + " *; *q=0(\\.0*)?( *,.*)?");
        }
    }
}
