// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import io.rtmlocks.config.Config.GatewayLimits;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Account} of each user at this node, and the {@link SharedLimit} of each address. Unused ones are removed. Thread-safe.
 */
public final class Accounts {

    /** How often {@link #sweep} is to be called. */
    public static final int SWEEP_MILLIS = 5_000;

    /** Sizes a user's allowance so that it covers the request bursts of a few sessions, whatever the configured burst size. */
    private static final int UNITS_PER_BURST_REQUEST = 4 * Cost.REQUEST;

    private static final int IPV6_GROUPS = 4;

    /**
     * A user's activity on this node.
     *
     * @param sessions the number of sessions that have a connection
     * @param work the units of work that the user has caused in about the last minute
     * @param refusals the number of requests in that time that were refused because the user's allowance was spent
     */
    public record Usage(String userId, int sessions, long work, long refusals) {}

    private final GatewayLimits limits;
    private final LongSupplier monotonicMillis;
    private final ConcurrentMap<String, Account> users = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, SharedLimit> addresses = new ConcurrentHashMap<>();

    public Accounts(GatewayLimits limits, LongSupplier monotonicMillis) {
        this.limits = limits;
        this.monotonicMillis = monotonicMillis;
    }

    /** Do not keep the result: the account of a user without a session can be removed at any time. */
    public Account ofUser(String userId) {
        return users.computeIfAbsent(userId, this::newAccount);
    }

    private Account newAccount(String userId) {
        int perSecond = limits.workPerSecond().value();
        return new Account(
                userId,
                new Allowance(perSecond, limits.requestBurst() * UNITS_PER_BURST_REQUEST, monotonicMillis),
                SharedLimit.ofFloods(perSecond, monotonicMillis),
                SharedLimit.ofUnverified(monotonicMillis));
    }

    /** Creates no account, so it is safe for an unauthenticated user id. Returns null if the user has not been active recently. */
    public @Nullable Account findUser(String userId) {
        return users.get(userId);
    }

    /** The limit for traffic without a login. Do not keep the result, because it can be removed at any time. */
    public SharedLimit floodLimitOf(String address) {
        return addresses.computeIfAbsent(
                networkOf(address), _ -> SharedLimit.ofFloods(limits.handshakesPerSecondPerAddress(), monotonicMillis));
    }

    /** Counts a connected session of the user. The account is not removed before {@link Account#onDisconnected} is called. */
    public Account onConnected(String userId) {
        return users.compute(userId, (_, known) -> {
            Account account = known == null ? newAccount(userId) : known;
            account.onConnected();
            return account;
        });
    }

    public Usage usageOf(String userId) {
        Account account = users.get(userId);
        return account == null ? new Usage(userId, 0, 0, 0) : account.usage();
    }

    /** The highest-ranking users by a comparator such as {@code comparingLong(Usage::work)}, in descending order. */
    public List<Usage> top(Comparator<Usage> order, int count) {
        return users.values().stream()
                .map(Account::usage)
                .sorted(order.reversed())
                .limit(count)
                .toList();
    }

    public void sweep() {
        for (String userId : users.keySet()) {
            users.computeIfPresent(userId, (_, account) -> account.isUnused() ? null : account);
        }
        addresses.values().removeIf(SharedLimit::hasRecovered);
    }

    int size() {
        return users.size() + addresses.size();
    }

    /**
     * The key under which limits count an address: an IPv4 address itself, or the /64 network of an IPv6 address, because one customer has
     * that whole network.
     */
    public static String networkOf(String address) {
        if (address.indexOf(':') < 0) {
            return address;
        }
        String[] groups = address.split(":", -1);
        if (groups.length <= IPV6_GROUPS || address.startsWith("::")) {
            return address;
        }
        StringBuilder prefix = new StringBuilder();
        for (int i = 0; i < IPV6_GROUPS && !groups[i].isEmpty(); i++) {
            prefix.append(groups[i]).append(':');
        }
        return prefix.toString();
    }
}
