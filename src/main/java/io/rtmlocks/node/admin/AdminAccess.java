// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import io.rtmlocks.config.Config.ManagementSettings;
import io.rtmlocks.config.HostAddress;
import io.rtmlocks.config.ManagementTokenFile;
import io.rtmlocks.support.text.Sha256;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests below {@code /admin}. A node of {@code serve} always has a token, if only that of its {@link ManagementTokenFile}.
 *
 * <pre>
 * management.token | management.host | files of the page              | API requests
 * -----------------+-----------------+--------------------------------+--------------------------------
 * set              | any             | allowed                        | with the token, else 401
 * not set          | loopback        | with a loopback Host, else 403 | with a loopback Host, else 403
 * not set          | other           | 403                            | 403
 * </pre>
 *
 * The check of the Host header prevents DNS rebinding: otherwise a foreign page whose name resolves to this machine could read replies.
 * Requests that change something must be JSON, which a form cannot send, and must not come from a page of another origin.
 */
final class AdminAccess {
    private static final String BEARER_PREFIX = "bearer ";

    private final boolean isLoopback;
    private final boolean hasToken;
    private volatile Supplier<String> token;

    AdminAccess(ManagementSettings settings) {
        this.isLoopback = HostAddress.isLoopback(settings.host());
        this.hasToken = !settings.token().isEmpty();
        this.token = settings::token;
    }

    void followToken(Supplier<String> current) {
        token = current;
    }

    /** @throws AdminException if the client may not even load the page */
    void checkAccess(HttpServerRequest request) {
        if (hasToken) {
            return;
        }
        if (!isLoopback) {
            throw new AdminException(
                    403,
                    "administration is disabled: set management.token (RTM_MANAGEMENT_TOKEN), or management.host to 127.0.0.1");
        }
        HostAndPort host = request.authority();
        if (host == null || !HostAddress.isLoopback(host.host())) {
            throw new AdminException(
                    403, "without management.token, /admin is available only at http://127.0.0.1 and http://localhost");
        }
    }

    /**
     * Authorizes an API request that has passed {@link #checkAccess}.
     *
     * @return how the operator was authenticated: {@code token} or {@code loopback}
     * @throws AdminException if the request is not authorized
     */
    String authorizeRequest(HttpServerRequest request, AdminRoute route) {
        if (hasToken && !hasValidToken(request)) {
            throw new AdminException(
                    401,
                    "send the header Authorization: Bearer TOKEN with the node's management.token or, if that is not set, with the content"
                            + " of the file " + ManagementTokenFile.NAME + " in this node's data folder");
        }
        if (route.changesState()) {
            checkSameOrigin(request);
        }
        return hasToken ? "token" : "loopback";
    }

    /** Compares digests, which always have the same length, so that the time taken reveals nothing about the token. */
    private boolean hasValidToken(HttpServerRequest request) {
        String header = request.getHeader("Authorization");
        return header != null
                && header.toLowerCase(Locale.ROOT).startsWith(BEARER_PREFIX)
                && MessageDigest.isEqual(Sha256.of(token.get()), Sha256.of(header.substring(BEARER_PREFIX.length())));
    }

    private static void checkSameOrigin(HttpServerRequest request) {
        String contentType = request.getHeader("Content-Type");
        if (contentType == null || !contentType.toLowerCase(Locale.ROOT).matches("application/json\\s*(;.*)?")) {
            throw new AdminException(415, "send the header Content-Type: application/json");
        }
        String fetchSite = request.getHeader("Sec-Fetch-Site");
        String origin = request.getHeader("Origin");
        boolean isCrossOrigin = (fetchSite != null && !fetchSite.equals("same-origin") && !fetchSite.equals("none"))
                || (origin != null && !isSameOrigin(origin, request.authority()));
        if (isCrossOrigin) {
            throw new AdminException(403, "cross-origin requests are not allowed: use this node's /admin page");
        }
    }

    private static boolean isSameOrigin(String origin, @Nullable HostAndPort host) {
        return host != null && (origin.equals("http://" + host) || origin.equals("https://" + host));
    }
}
