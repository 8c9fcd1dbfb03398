// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which pages may connect: those of this server, and those of the allowed origins. Origins are compared by scheme, host and port
 * (RFC 6454). Apps and browser extensions have schemes of their own, such as {@code capacitor://localhost}.
 */
public final class OriginPolicy {

    /** In the list of allowed origins: any page from this machine. */
    public static final String LOOPBACK = "loopback";

    /** In the list of allowed origins: pages without an origin, such as files on a disk and sandboxed frames. */
    public static final String NULL = "null";

    /** Scheme, host and port of a page; the port is 0 where the scheme has none. */
    private record Origin(String scheme, String host, int port) {
        private static final Pattern SYNTAX =
                Pattern.compile("([a-z][a-z0-9+.-]*)://([a-z0-9._-]+|\\[[0-9a-f:.]+])(?::([0-9]{1,5}))?");
        private static final Map<String, Integer> DEFAULT_PORTS = Map.of("http", 80, "https", 443);
        private static final Set<String> LOOPBACK_HOSTS = Set.of("localhost", "127.0.0.1", "[::1]");

        static @Nullable Origin parse(String text) {
            Matcher matcher = SYNTAX.matcher(text.toLowerCase(Locale.ROOT));
            if (!matcher.matches()) {
                return null;
            }
            String port = matcher.group(3);
            int defaultPort = DEFAULT_PORTS.getOrDefault(matcher.group(1), 0);
            return new Origin(matcher.group(1), matcher.group(2), port == null ? defaultPort : Integer.parseInt(port));
        }

        boolean isWebPage() {
            return DEFAULT_PORTS.containsKey(scheme);
        }

        boolean isLoopback() {
            return isWebPage() && LOOPBACK_HOSTS.contains(host);
        }

        /**
         * Whether the page was loaded from the IP address that the request was sent to. Host names do not count, because DNS could point a
         * name anywhere.
         */
        boolean isAt(@Nullable String calledHost) {
            return isWebPage()
                    && host.matches("[0-9.]+|\\[.*")
                    && calledHost != null
                    && (calledHost + ':').startsWith(host + ':');
        }
    }

    /** A page that was loaded from a file has one of these origins, depending on the browser. */
    private static final Set<String> ORIGINS_OF_FILES = Set.of(NULL, "file://");

    private final Set<Origin> allowedOrigins;
    private final boolean isLoopbackAllowed;
    private final boolean isNullAllowed;
    private final boolean isForThisMachine;

    /**
     * @param origins each an origin, {@link #LOOPBACK} or {@link #NULL}
     * @param isForThisMachine whether the server is meant for pages of this machine alone. If so, an origin that matches the {@code Host}
     *     header counts as the server's own only on a loopback host, because an attacker can point any other name at this machine (DNS
     *     rebinding)
     */
    OriginPolicy(List<String> origins, boolean isForThisMachine) {
        this.isLoopbackAllowed = origins.contains(LOOPBACK);
        this.isNullAllowed = origins.contains(NULL);
        this.isForThisMachine = isForThisMachine;
        this.allowedOrigins = origins.stream()
                .filter(each -> !each.equals(LOOPBACK) && !each.equals(NULL))
                .map(Origin::parse)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * @param originHeaders all {@code Origin} headers of the request; only browsers send one
     * @param host the {@code Host} header of the request
     * @param isTls whether the connection is encrypted. A plain one may come from a proxy that ends TLS
     */
    boolean isAllowed(List<String> originHeaders, @Nullable String host, boolean isTls) {
        if (originHeaders.isEmpty()) {
            return true;
        }
        if (originHeaders.size() > 1) {
            return false;
        }
        String text = originHeaders.getFirst();
        Origin origin = Origin.parse(text);
        if (origin == null) {
            return isNullAllowed && ORIGINS_OF_FILES.contains(text);
        }
        return allowedOrigins.contains(origin)
                || (isLoopbackAllowed && (origin.isLoopback() || origin.isAt(host)))
                || isSameOrigin(origin, host, isTls);
    }

    private boolean isSameOrigin(Origin origin, @Nullable String host, boolean isTls) {
        boolean isSchemeAllowed = origin.isWebPage() && (!isTls || origin.scheme.equals("https"));
        return isSchemeAllowed
                && (!isForThisMachine || origin.isLoopback())
                && host != null
                && origin.equals(Origin.parse(origin.scheme + "://" + host));
    }
}
