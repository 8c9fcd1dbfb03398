// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.admin;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.config.Config;
import io.rtmlocks.shard.HostedShards;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.time.NodeClocks;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handler for all paths below {@code /admin}: the page and the JSON API. Every node shows and administers the whole cluster.
 *
 * <p>Each request gets a reply within seconds, even if other nodes do not reply. An error is a JSON object with a sentence. Requests that
 * change something are recorded in the {@link AuditLog}.
 */
public final class Admin implements Handler<HttpServerRequest> {

    static final int CONCURRENT_REQUESTS_MAX = 32;

    private static final Logger LOG = LoggerFactory.getLogger(Admin.class);
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
                    + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private final Vertx vertx;
    private final AdminAccess access;
    private final AuditLog auditLog;
    private final NodeQueries nodes;
    private final ClusterView cluster;
    private int openRequests;

    public Admin(Vertx vertx, Config config, AdminNode node, NodeBus bus, HostedShards shards, NodeClocks clocks) {
        this.vertx = vertx;
        this.access = new AdminAccess(config.management());
        this.auditLog = new AuditLog(config.node().name(), clocks.utcMillis());
        this.nodes = new NodeQueries(vertx, bus, new NodeQueryHandler(node, shards, auditLog));
        this.cluster = new ClusterView(config, node, bus, nodes);
    }

    /** Starts to reply to the queries of other nodes. */
    public Future<Void> start() {
        return nodes.start();
    }

    @Override
    public void handle(HttpServerRequest request) {
        request.response()
                .putHeader("content-security-policy", CONTENT_SECURITY_POLICY)
                .putHeader("x-content-type-options", "nosniff")
                .putHeader("referrer-policy", "no-referrer")
                .putHeader("cache-control", "no-store");
        try {
            if (request.path().startsWith(AdminRoute.ROOT)) {
                onApiRequest(request);
            } else {
                access.checkAccess(request);
                AdminFiles.serve(request);
            }
        } catch (AdminException e) {
            sendError(request, e);
        }
    }

    private void onApiRequest(HttpServerRequest request) {
        access.checkAccess(request);
        AdminRoute.Match match = AdminRoute.match(request.method(), request.path());
        String operator = access.authorizeRequest(request, match.route());
        if (openRequests >= CONCURRENT_REQUESTS_MAX) {
            throw new AdminException(
                    503, "the node already handles " + CONCURRENT_REQUESTS_MAX + " requests: try again");
        }
        openRequests++;
        AdminRequest.readBody(vertx, request)
                .map(body -> new AdminRequest(match.route(), match.pathParameters(), queryParameters(request), body))
                .compose(adminRequest -> adminRequest.route().changesState()
                        ? executeAudited(adminRequest, operator, remoteAddress(request))
                        : read(adminRequest))
                .onComplete(done -> openRequests--)
                .onSuccess(result -> send(request, 200, result))
                .onFailure(failure -> sendError(request, toAdminException(failure)));
    }

    private static MultiMap queryParameters(HttpServerRequest request) {
        try {
            return request.params();
        } catch (IllegalArgumentException e) {
            throw AdminException.badRequest("the query is malformed");
        }
    }

    private Future<JsonObject> read(AdminRequest adminRequest) {
        return switch (adminRequest.route()) {
            case NODES -> cluster.nodes();
            case SHARDS -> cluster.shards();
            case CHANNELS -> cluster.channels(adminRequest.listFilter());
            case LOCKS -> cluster.locks(adminRequest.listFilter());
            case LOCK -> cluster.lock(adminRequest.channel(), adminRequest.lockName());
            case ACTIONS -> cluster.actions();
            default -> throw new IllegalArgumentException(adminRequest.route() + " is not a read");
        };
    }

    private Future<JsonObject> executeAudited(AdminRequest adminRequest, String operator, String remoteAddress) {
        Future<JsonObject> execution = execute(adminRequest);
        Consumer<String> log = result -> auditLog.add(
                operator,
                remoteAddress,
                adminRequest.route().name().toLowerCase(Locale.ROOT),
                adminRequest.auditTarget(),
                result,
                adminRequest.explanation());
        return execution
                .onSuccess(body -> log.accept("done"))
                .onFailure(failure ->
                        log.accept(String.valueOf(toAdminException(failure).getMessage())));
    }

    private Future<JsonObject> execute(AdminRequest adminRequest) {
        return switch (adminRequest.route()) {
            case REVOKE -> {
                adminRequest.allowBodyFields("owner", "reason", "revokedBy");
                adminRequest.optionalName("owner");
                adminRequest.optionalName("revokedBy");
                adminRequest.checkMessage("reason");
                yield cluster.execute(
                        NodeQuery.Kind.REVOKE, adminRequest.channel(), adminRequest.lockName(), adminRequest.body());
            }
            case REMOVE -> {
                adminRequest.allowBodyFields();
                yield cluster.execute(
                        NodeQuery.Kind.REMOVE, adminRequest.channel(), adminRequest.lockName(), new JsonObject());
            }
            case DISCONNECT -> {
                adminRequest.allowBodyFields("userId", "sessionId");
                if ((adminRequest.optionalName("userId") == null) == (adminRequest.optionalName("sessionId") == null)) {
                    throw AdminException.badRequest("the body needs either userId or sessionId");
                }
                yield cluster.disconnect(adminRequest.body());
            }
            case DRAIN -> {
                adminRequest.allowBodyFields();
                yield cluster.drain(adminRequest.node());
            }
            case REMOVE_NODE -> {
                adminRequest.allowBodyFields();
                yield cluster.removeNode(adminRequest.node());
            }
            default -> throw new IllegalArgumentException(adminRequest.route() + " is not an action");
        };
    }

    private static String remoteAddress(HttpServerRequest request) {
        return request.remoteAddress() == null ? "" : request.remoteAddress().hostAddress();
    }

    private static AdminException toAdminException(Throwable failure) {
        if (failure instanceof AdminException known) {
            return known;
        }
        LogEvent.ADMINISTRATION_FAILED.on(LOG).setCause(failure).log();
        return new AdminException(500, "internal error: the log of the node has the details");
    }

    private static void sendError(HttpServerRequest request, AdminException failure) {
        if (failure.status() == 401) {
            request.response().putHeader("www-authenticate", "Bearer");
        }
        send(request, failure.status(), new JsonObject().put("error", failure.getMessage()));
    }

    private static void send(HttpServerRequest request, int status, JsonObject body) {
        HttpServerResponse response = request.response();
        if (!response.ended() && !response.closed()) {
            Buffer bytes = body.toBuffer();
            response.setStatusCode(status)
                    .putHeader("content-type", "application/json")
                    .end(bytes);
        }
    }

    /** Serves the files of the administration page and the description of its API from memory. */
    private static final class AdminFiles {
        private static final Map<String, String> CONTENT_TYPES = Map.of(
                "html", "text/html; charset=utf-8",
                "css", "text/css; charset=utf-8",
                "js", "text/javascript; charset=utf-8",
                "yaml", "application/yaml; charset=utf-8",
                "svg", "image/svg+xml");

        private static final Map<String, Buffer> FILES = Map.ofEntries(
                        file("", "index.html"),
                        Map.entry("/admin/colours.css", "/web-demo/css/colours.css"),
                        file("admin.css"),
                        file("admin.js"),
                        file("api.js"),
                        file("dom.js"),
                        file("views.js"),
                        file("lock-view.js"),
                        file("favicon.svg"),
                        file("openapi.yaml"))
                .entrySet()
                .stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, each -> read(each.getValue())));

        private static final String ROOT = "/admin";

        private AdminFiles() {}

        private static Map.Entry<String, String> file(String name) {
            return file(name, name);
        }

        private static Map.Entry<String, String> file(String path, String name) {
            return Map.entry("/admin/" + path, "/admin/" + name);
        }

        private static Buffer read(String name) {
            try (InputStream in = Objects.requireNonNull(AdminFiles.class.getResourceAsStream(name), name)) {
                return Buffer.buffer(in.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        static void serve(HttpServerRequest request) {
            String path = request.path();
            Buffer content = FILES.get(path);
            if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
                throw new AdminException(405, "only GET and HEAD are allowed here");
            }
            if (path.equals(ROOT)) {
                request.response()
                        .setStatusCode(302)
                        .putHeader("location", "admin/")
                        .end();
            } else if (content == null) {
                throw new AdminException(404, "no such page: open /admin/");
            } else {
                String type = path.endsWith("/") ? "html" : path.substring(path.lastIndexOf('.') + 1);
                HttpServerResponse response = request.response()
                        .putHeader("content-type", Objects.requireNonNull(CONTENT_TYPES.get(type), type))
                        .putHeader("content-length", String.valueOf(content.length()));
                if (request.method().equals(HttpMethod.HEAD)) {
                    response.end();
                } else {
                    response.end(content);
                }
            }
        }
    }
}
