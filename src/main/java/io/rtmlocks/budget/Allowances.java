// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import io.rtmlocks.config.Config.GatewayLimits;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Allowance} of each user at this node, for all gateways and transports, and that of each address for what precedes a login.
 * An allowance that has no session and has recovered is forgotten. Thread-safe.
 */
public final class Allowances {

    /** How often {@link #sweep} is to be called. */
    public static final int SWEEP_MILLIS = 5_000;

    /** Recent work is that of about a minute. */
    private static final double FADE_FACTOR = Math.exp(-SWEEP_MILLIS / 60_000.0);

    /** A user can save up for the bursts of a few sessions, however large those are set. */
    private static final int UNITS_PER_BURST_REQUEST = 4 * Cost.REQUEST;

    /** Each handshake that an address may make can bring a login token that is cheap to check, and wrong. */
    private static final int UNITS_PER_HANDSHAKE = 3;

    private static final int IPV6_GROUPS = 4;

    /**
     * What a user does at this node.
     *
     * @param sessions those with a connection
     * @param work the units that it has drawn in about the last minute
     * @param refusals the requests in that time that its allowance did not cover
     */
    public record Usage(String userId, int sessions, long work, long refusals) {}

    private final GatewayLimits limits;
    private final RefillClock clock;
    private final ConcurrentMap<String, Allowance> users = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Allowance> addresses = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, TimeShare> traffic = new ConcurrentHashMap<>();

    public Allowances(GatewayLimits limits, LongSupplier monotonicMillis) {
        this.limits = limits;
        this.clock = new RefillClock(monotonicMillis);
    }

    public RefillClock clock() {
        return clock;
    }

    /** Ask again for each request: without a session, the allowance may be replaced by an equal one. */
    public Allowance ofUser(String userId) {
        return users.computeIfAbsent(userId, key -> newUser());
    }

    /** Finds the share of the user's present allowance, whenever it is asked. */
    public Supplier<TimeShare> timeOfUser(String userId) {
        return () -> ofUser(userId).time();
    }

    private Allowance newUser() {
        return new Allowance(limits.workPerSecond(), limits.requestBurst() * UNITS_PER_BURST_REQUEST, clock);
    }

    /** @return null if the user has used nothing lately. For a user id that nobody has proved yet */
    public @Nullable Allowance findUser(String userId) {
        return users.get(userId);
    }

    /** Pays for the tokens from an address that are refused. Ask again for each request. */
    public Allowance ofAddress(String address) {
        return addresses.computeIfAbsent(networkOf(address), key -> newAddress());
    }

    /**
     * Pays for all else that an address sends without a login. It is apart from {@link #ofAddress} and refuses no request, so that junk
     * cannot keep the users at that address from logging in. Ask again each time.
     */
    public TimeShare ofTraffic(String address) {
        return traffic.computeIfAbsent(
                networkOf(address), key -> new TimeShare(limits.handshakesPerSecondPerAddress(), clock::millis));
    }

    private Allowance newAddress() {
        return new Allowance(limits.handshakesPerSecondPerAddress() * UNITS_PER_HANDSHAKE, 0, clock);
    }

    /** A session of the user has got a connection. The allowance stays the user's until {@link #onDisconnected}. */
    public Allowance onConnected(String userId) {
        return users.compute(userId, (key, known) -> {
            Allowance allowance = Objects.requireNonNullElseGet(known, this::newUser);
            allowance.onConnected();
            return allowance;
        });
    }

    /** The rate limits for a new session of the user. */
    public RequestRates newRates(Allowance user) {
        return user.newRates(limits);
    }

    /** @param rates those of the session */
    public void onDisconnected(Allowance user, RequestRates rates) {
        user.onDisconnected(rates, limits);
    }

    public Usage usageOf(String userId) {
        Allowance allowance = users.get(userId);
        return allowance == null ? new Usage(userId, 0, 0, 0) : allowance.usage(userId);
    }

    /** The users that come last in this order, such as {@code comparingLong(Usage::work)}, beginning with the very last. */
    public List<Usage> top(Comparator<Usage> order, int count) {
        return users.entrySet().stream()
                .map(each -> each.getValue().usage(each.getKey()))
                .sorted(order.reversed())
                .limit(count)
                .toList();
    }

    public void sweep() {
        for (ConcurrentMap<String, Allowance> all : List.of(users, addresses)) {
            for (String key : all.keySet()) {
                all.computeIfPresent(key, (same, allowance) -> allowance.fade(FADE_FACTOR) ? null : allowance);
            }
        }
        traffic.values().removeIf(TimeShare::hasRecovered);
    }

    int size() {
        return users.size() + addresses.size() + traffic.size();
    }

    /** The unit that limits count: an IPv4 address, or the /64 network that an IPv6 customer has for itself. */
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
