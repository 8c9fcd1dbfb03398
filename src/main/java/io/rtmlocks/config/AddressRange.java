// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An IP address, or a network in CIDR notation. Parsing never causes a DNS lookup. */
public final class AddressRange {

    private static final Pattern FORM = Pattern.compile("([0-9A-Fa-f:.]+)(?:/([0-9]{1,3}))?");

    private final IpSubnetFilterRule subnet;

    private AddressRange(InetAddress address, int prefixBits) {
        this.subnet = new IpSubnetFilterRule(address, prefixBits, IpFilterRuleType.ACCEPT);
    }

    public static Optional<AddressRange> parse(String text) {
        Matcher parts = FORM.matcher(text);
        InetAddress address = parts.matches() ? NetUtil.createInetAddressFromIpAddressString(parts.group(1)) : null;
        if (address == null) {
            return Optional.empty();
        }
        int addressBits = address.getAddress().length * Byte.SIZE;
        int prefixBits = parts.group(2) == null ? addressBits : Integer.parseInt(parts.group(2));
        return prefixBits > addressBits ? Optional.empty() : Optional.of(new AddressRange(address, prefixBits));
    }

    public boolean contains(InetAddress address) {
        return subnet.matches(new InetSocketAddress(address, 0));
    }
}
