// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.lock.model.Commit;
import io.rtmlocks.lock.model.Glob;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.version.Since;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The rights of a client, from the claim {@code allow} of its token. A token without the claim has the rights in {@code auth.defaultAllow}.
 * Rights are granted by rules of the form {@code PATTERN=OPS}:
 *
 * <ul>
 *   <li>PATTERN is {@code channel} or {@code channel/lock}. {@code *} matches any characters, and {@code channel} means
 *       {@code channel/*}.
 *   <li>OPS is {@code *} or a comma-separated list of subscribe, get, create, set, acquire, release, revoke, remove, storage.read and
 *       storage.write. The rights for a whole channel (subscribe, get and storage) need a rule for all its locks.
 *   <li>The HTTP API also knows delegate, journal and signOut, which {@code *} does not include.
 * </ul>
 *
 * <p>The claim {@code atMost} has lines {@code CHANNEL=NUMBER}: the user may own or wait for at most this number of locks of the channel.
 *
 * @param isUnrestricted whether the client needs no token, and so has all rights; then there are no rules
 */
public record Rights(
        boolean isUnrestricted,
        List<RightsRule> rules,
        @Since(13) List<LocksMax> locksMax) {
    /** All rights on all channels. */
    public static final Rights ALL = new Rights(true, List.of(), List.of());

    /** Only the operations that need no right. */
    public static final Rights NONE = new Rights(false, List.of(), List.of());

    /** The estimated heap size of a rule in bytes, without the characters of its patterns. */
    private static final int RULE_BYTES = 176;

    /** The additional bytes of a rule whose lock pattern is not {@code *}. */
    private static final int LOCK_PATTERN_BYTES = 64;

    /** A full node refuses another node's session without locks if more rules than this apply to one of its shards. */
    private static final int ORDINARY_RULES_MAX = 8;

    /**
     * Parses rules.
     *
     * @throws IllegalArgumentException with the invalid rule and the reason
     */
    public static Rights of(List<String> ruleTexts) {
        return new Rights(false, ruleTexts.stream().map(RightsRule::parse).toList(), List.of());
    }

    /**
     * Returns a copy of these rights that also limits how many locks of a channel the user may own or wait for.
     *
     * @param lines the entries of the token's claim {@code atMost}, each of the form {@code CHANNEL=NUMBER}
     * @throws IllegalArgumentException with the invalid line and the reason
     */
    public Rights atMost(List<String> lines) {
        return new Rights(
                isUnrestricted, rules, lines.stream().map(LocksMax::parse).toList());
    }

    /**
     * Adds the lowest matching {@code atMost} limit to an acquire, for the shard to enforce. Other requests are returned unchanged.
     */
    public Request limited(Request any) {
        if (locksMax.isEmpty() || !(any instanceof Request.AcquireLock request)) {
            return any;
        }
        int smallest = locksMax.stream()
                .filter(line -> line.channelPattern().matches(request.channel().name()))
                .mapToInt(LocksMax::count)
                .min()
                .orElse(0);
        return smallest == 0 ? request : request.withLocksMax(smallest);
    }

    /**
     * Whether the client may send this request. Some options need a second right. An acquire with {@code create} needs the right to create
     * the lock, a take-over from another user needs the right to revoke it, and a subscription to the storage needs the right to read the
     * storage.
     */
    public boolean allowsRequest(Request request) {
        if (isUnrestricted) {
            return true;
        }
        return allowsRequest(request, request.lockName())
                && request.lockNames().stream().allMatch(lockName -> allowsRequest(request, lockName));
    }

    /** Whether the client may send this request for one lock. */
    public boolean allowsRequest(Request request, String lockName) {
        String channel = request.channel().name();
        return neededFor(request).stream().allMatch(right -> has(right, channel, lockName));
    }

    /**
     * Whether the request lacks only rights that an owner keeps after losing them: to release its grant, and for a while to get a ticket or
     * to write storage under it. The session's gateway checks that it is such an owner, or for a release, that it may be one.
     */
    public boolean allowsOnlyAnOwner(Request request) {
        boolean isUnderGrant = request instanceof Request.WriteMetadata write
                ? !write.lockName().isEmpty() && write.guard().ticketUserId().isEmpty()
                : request.releasesGrants() || request.operation() == Operation.GET_TICKET;
        if (!isUnderGrant || allowsRequest(request)) {
            return false;
        }
        List<Right> others = neededFor(request);
        others.removeAll(List.of(Right.RELEASE, Right.ACQUIRE, Right.STORAGE_WRITE));
        String channel = request.channel().name();
        return request.allLockNames().stream()
                .allMatch(lockName -> others.stream().allMatch(right -> has(right, channel, lockName)));
    }

    private static List<Right> neededFor(Request request) {
        List<Right> needed = new ArrayList<>();
        Right.requiredFor(request.operation()).ifPresent(needed::add);
        if (request instanceof Request.AcquireLock acquire && acquire.newLock().create()) {
            needed.add(Right.CREATE);
        }
        Commit commit = request.commit();
        if (commit != null && commit.removes()) {
            needed.add(Right.REMOVE);
        }
        if ((commit != null && !commit.items().isEmpty()) || request instanceof Request.RemoveChannel) {
            needed.add(Right.STORAGE_WRITE);
        }
        if (request.revokes()) {
            needed.add(Right.REVOKE);
        }
        if (request instanceof Request.Subscribe subscribe && subscribe.withStorage()) {
            needed.add(Right.STORAGE_READ);
        }
        return needed;
    }

    /**
     * The error message for a forbidden request, which lists the rights that the request needs. It does not reveal whether the channel or
     * lock exists.
     */
    public static String refusalOf(Request request) {
        return neededFor(request).stream()
                .map(Right::tokenName)
                .collect(Collectors.joining(
                        ", ", "your token does not grant the required rights for this channel or lock: ", ""));
    }

    /** What to append to a refusal. It is empty unless the client has no right at all, which is usually a mistake of the token's issuer. */
    public String advice() {
        return isUnrestricted || !rules.isEmpty()
                ? ""
                : ". It grants no rights at all: list them in its claim allow, or in the nodes' auth.defaultAllow";
    }

    /**
     * Whether the client may use an operation.
     *
     * @param lockName ignored for an operation on a whole channel
     */
    public boolean allows(Operation operation, String channel, String lockName) {
        return Right.requiredFor(operation)
                .map(right -> has(right, channel, lockName))
                .orElse(true);
    }

    private boolean has(Right right, String channel, String lockName) {
        return isUnrestricted || rules.stream().anyMatch(rule -> rule.allows(right, channel, lockName));
    }

    /**
     * Whether the client may act on behalf of other users on these locks. This needs the right {@code delegate}, or the rule {@code *=*}.
     */
    public boolean allowsDelegation(String channel, List<String> lockNames) {
        return isUnrestricted
                || lockNames.stream()
                        .allMatch(lockName -> rules.stream()
                                .anyMatch(rule ->
                                        rule.allowsEverything() || rule.allows(Right.DELEGATE, channel, lockName)));
    }

    /** Whether the client may read the journal of a channel. This needs the right {@code journal}, or the rule {@code *=*}. */
    public boolean allowsJournal(String channel) {
        return isUnrestricted
                || rules.stream().anyMatch(rule -> rule.allowsEverything() || rule.allows(Right.JOURNAL, channel, ""));
    }

    /**
     * Whether the client may sign this user out. A rule must name {@code signOut} explicitly. The rule {@code *=*} is not enough, because
     * the tokens of ordinary browser clients might have it.
     */
    public boolean allowsSignOut(String userId) {
        return rules.stream().anyMatch(rule -> rule.allows(Right.SIGN_OUT, userId, ""));
    }

    /**
     * Returns these rights with every lock pattern widened to {@code *}. This is for a first check of a request whose locks are not known
     * yet.
     */
    public Rights onAllLocks() {
        return new Rights(
                isUnrestricted, rules.stream().map(RightsRule::onAllLocks).toList(), locksMax);
    }

    /** Estimates the heap that the rules take. */
    public long bytes() {
        long bytes = 0;
        for (RightsRule rule : rules) {
            bytes += RULE_BYTES + bytesOf(rule.channelPattern()) + bytesOf(rule.lockPattern());
            bytes += rule.lockPattern().equals(Glob.ANY) ? 0 : LOCK_PATTERN_BYTES;
        }
        for (LocksMax line : locksMax) {
            bytes += RULE_BYTES + bytesOf(line.channelPattern());
        }
        return bytes;
    }

    private static long bytesOf(Glob glob) {
        return (long) Character.BYTES * glob.pattern().length();
    }

    /**
     * Whether there are more rules than an ordinary token has. A node limits the memory for such large sets of rules, and sends a shard on
     * another node only the rules that can match that shard's channels.
     */
    public boolean isLarge() {
        return rules.size() + locksMax.size() > ORDINARY_RULES_MAX;
    }

    /**
     * Returns a smaller copy for checking requests on only those channels that the predicate accepts. It leaves out the {@code atMost}
     * limits and the rules that name another channel, so {@link #allowsRequest} still gives the same answers for the accepted channels.
     */
    public Rights forChannels(Predicate<String> isMeant) {
        List<RightsRule> needed = rules.stream()
                .filter(rule -> !rule.channelPattern().isLiteral()
                        || isMeant.test(rule.channelPattern().pattern()))
                .toList();
        return new Rights(isUnrestricted, needed, List.of());
    }

    /** The rules in the syntax of a token, or "everything" or "nothing". */
    @Override
    public String toString() {
        String allowed = rules.isEmpty() ? "nothing" : rules.toString();
        return (isUnrestricted ? "everything" : allowed)
                + (locksMax.isEmpty() ? "" : ", at most " + locksMax + " locks");
    }
}
