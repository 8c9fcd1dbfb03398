// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import java.util.concurrent.atomic.AtomicInteger;

/** The usage counters and limits of one user on this node, across all gateways and transports. Thread-safe. */
public final class Account {

    private final String userId;
    private final Allowance allowance;
    private final SharedLimit floodLimit;
    private final SharedLimit unverifiedLimit;
    private final AtomicInteger sessions = new AtomicInteger();
    private final AtomicInteger subscriptions = new AtomicInteger();

    Account(String userId, Allowance allowance, SharedLimit floodLimit, SharedLimit unverifiedLimit) {
        this.userId = userId;
        this.allowance = allowance;
        this.floodLimit = floodLimit;
        this.unverifiedLimit = unverifiedLimit;
    }

    public String userId() {
        return userId;
    }

    public Allowance allowance() {
        return allowance;
    }

    /** Limits all traffic of the user's connections together, including what is refused; see {@link SharedLimit#ofFloods}. */
    public SharedLimit floodLimit() {
        return floodLimit;
    }

    /**
     * Limits the unverified exemptions: requests that are let past a rate limit to keep or free a lease or grant, although the gateway
     * cannot check that the user has it. An exemption that the shard then confirms is not charged.
     */
    public SharedLimit unverifiedLimit() {
        return unverifiedLimit;
    }

    /** The number of sessions that have a connection. */
    public int sessions() {
        return sessions.get();
    }

    void onConnected() {
        sessions.incrementAndGet();
    }

    /** Call this once for each call of {@link Accounts#onConnected}, when the connection ends. */
    public void onDisconnected() {
        sessions.decrementAndGet();
    }

    /** Counts a new subscription. Returns false, and counts nothing, if the user already has {@code subscriptionsMax} subscriptions. */
    public boolean addSubscription(int subscriptionsMax) {
        return subscriptions.getAndUpdate(count -> count < subscriptionsMax ? count + 1 : count) < subscriptionsMax;
    }

    public void removeSubscription() {
        subscriptions.decrementAndGet();
    }

    Accounts.Usage usage() {
        return new Accounts.Usage(userId, sessions(), allowance.recentWork(), allowance.recentRefusals());
    }

    /** Whether the account is idle and its limits have recovered, so that it can be removed. */
    boolean isUnused() {
        return sessions() == 0
                && subscriptions.get() == 0
                && allowance.hasRecovered()
                && floodLimit.hasRecovered()
                && unverifiedLimit.hasRecovered();
    }
}
