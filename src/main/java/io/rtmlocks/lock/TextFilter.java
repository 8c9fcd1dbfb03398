// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.GrantTerms;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Selects the channels and locks of an operator's list by a text, as {@link OperatorView.ListQuery} describes. */
final class TextFilter {
    private final boolean matchesAll;
    private final boolean isLoose;
    private final Predicate<String> hasText;

    TextFilter(String text, boolean isLoose) {
        this.matchesAll = text.isEmpty();
        this.isLoose = isLoose;
        this.hasText = isLoose
                ? Pattern.compile(text, Pattern.LITERAL | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE)
                        .asPredicate()
                : name -> name.contains(text);
    }

    boolean matches(Channel channel) {
        return matchesAll || hasText.test(channel.key.name());
    }

    boolean matches(Lock lock) {
        return matchesAll
                || matchesName(lock.channelKey().name(), lock.name())
                || lock.grants.toList().stream().anyMatch(grant -> matchesUser(grant.session, grant.terms))
                || (isLoose && lock.queue.stream().anyMatch(waiter -> matchesUser(waiter.session, waiter.terms)));
    }

    private boolean matchesName(String channel, String lockName) {
        return isLoose ? hasText.test(channel + '/' + lockName) : hasText.test(channel) || hasText.test(lockName);
    }

    private boolean matchesUser(Session session, GrantTerms terms) {
        return hasText.test(session.userId) || hasText.test(OperatorView.takerOf(terms));
    }

    /** How many waiters of a channel {@link #matches(Lock)} may visit. */
    int waitersToVisit(Channel channel) {
        return matchesAll || !isLoose
                ? 0
                : channel.locks.values().stream()
                        .mapToInt(lock -> lock.queue.size())
                        .sum();
    }
}
