// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import java.util.concurrent.atomic.AtomicInteger;

/** What the limits count for one user at this node, across all gateways and transports. Thread-safe. */
public final class Account {

    private final String userId;
    private final Allowance allowance;
    private final SharedFloodLimit floodLimit;
    private final Credit credit;
    private final AtomicInteger sessions = new AtomicInteger();
    private final AtomicInteger subscriptions = new AtomicInteger();

    Account(String userId, Allowance allowance, SharedFloodLimit floodLimit, Credit credit) {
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

    public SharedFloodLimit floodLimit() {
        return floodLimit;
    }

    public Credit credit() {
        return credit;
    }

    /** The number of sessions that have a connection. */
    public int sessions() {
        return sessions.get();
    }

    void onConnected() {
        sessions.incrementAndGet();
    }

    /** Follows {@link Accounts#onConnected}. */
    public void onDisconnected() {
        sessions.decrementAndGet();
    }

    /** Counts a subscription, unless there are that many already. */
    public boolean addSubscription(int subscriptionsMax) {
        return subscriptions.getAndUpdate(count -> count < subscriptionsMax ? count + 1 : count) < subscriptionsMax;
    }

    public void removeSubscription() {
        subscriptions.decrementAndGet();
    }

    Accounts.Usage usage() {
        return new Accounts.Usage(userId, sessions(), allowance.workOfMinute(), allowance.refusalsOfMinute());
    }

    /** Whether the account has nothing to remember, so that it can be removed. */
    boolean isUnused() {
        return sessions() == 0
                && subscriptions.get() == 0
                && allowance.hasRecovered()
                && floodLimit.hasRecovered()
                && credit.hasRecovered();
    }
}
