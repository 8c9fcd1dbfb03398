// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.util.NetUtil;
import io.rtmlocks.config.AddressRange;
import io.vertx.core.MultiMap;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the address of a client behind the proxies in {@code http.trustedProxies}. Each proxy appends the address of its peer to
 * {@code X-Forwarded-For}, so the client is the last address that is not a trusted proxy. Earlier entries come from the client, and may be
 * forged.
 */
public final class TrustedProxies {

    private static final String HEADER = "X-Forwarded-For";

    /** Some proxies add the port, as in {@code 192.0.2.1:50000} or {@code [2001:db8::1]:50000}. */
    private static final Pattern WITH_PORT = Pattern.compile("([0-9.]+):[0-9]+|\\[([^\\]]+)](?::[0-9]+)?");

    private final List<AddressRange> ranges;

    /** @param ranges the entries of {@code http.trustedProxies} */
    TrustedProxies(List<String> ranges) {
        this.ranges = ranges.stream()
                .map(text -> AddressRange.parse(text).orElseThrow())
                .toList();
    }

    boolean contains(String address) {
        InetAddress parsed = ranges.isEmpty() ? null : NetUtil.createInetAddressFromIpAddressString(address);
        return parsed != null && ranges.stream().anyMatch(range -> range.contains(parsed));
    }

    String clientOf(SocketAddress peer, MultiMap headers) {
        return clientOf(peer.hostAddress(), headers::getAll);
    }

    /**
     * @param headers gives all values of a header
     * @return the client's address, or the address of a trusted proxy that has not named a valid one
     */
    String clientOf(String peer, Function<String, List<String>> headers) {
        if (!contains(peer)) {
            return peer;
        }
        String client = peer;
        String[] hops = String.join(",", headers.apply(HEADER)).split(",");
        for (int i = hops.length - 1; i >= 0 && contains(client); i--) {
            InetAddress hop = parse(hops[i].strip());
            if (hop == null) {
                break;
            }
            client = hop.getHostAddress();
        }
        return client;
    }

    private static @Nullable InetAddress parse(String hop) {
        Matcher withPort = WITH_PORT.matcher(hop);
        String host = withPort.matches() ? Objects.requireNonNullElse(withPort.group(1), withPort.group(2)) : hop;
        return NetUtil.createInetAddressFromIpAddressString(host);
    }
}
