// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import java.util.concurrent.atomic.AtomicInteger;

/** The usage counters and limits of one user on this node, across all gateways and transports. Thread-safe. */
public final class Account {

    private final String userId;
    private final Allowance allowance;
    private final SharedLimit floodLimit;
    private final SharedLimit credit;
    private final AtomicInteger sessions = new AtomicInteger();
    private final AtomicInteger subscriptions = new AtomicInteger();

    Account(String userId, Allowance allowance, SharedLimit floodLimit, SharedLimit credit) {
        this.userId = userId;
        this.allowance = allowance;
        this.floodLimit = floodLimit;
        this.credit = credit;
    }

    public String userId() {
        return userId;
    }

    public Allowance allowance() {
        return allowance;
    }

    public SharedLimit floodLimit() {
        return floodLimit;
    }

    /** Limits how often the node takes the user's word for having a lease or a grant. Only claims that no shard confirms are charged. */
    public SharedLimit credit() {
        return credit;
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
        return new Accounts.Usage(userId, sessions(), allowance.workOfMinute(), allowance.refusalsOfMinute());
    }

    /** Whether the account is idle and its limits have recovered, so that it can be removed. */
    boolean isUnused() {
        return sessions() == 0
                && subscriptions.get() == 0
                && allowance.hasRecovered()
                && floodLimit.hasRecovered()
                && credit.hasRecovered();
    }
}
