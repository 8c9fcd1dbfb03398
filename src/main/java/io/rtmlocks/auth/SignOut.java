// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import static io.rtmlocks.auth.LoginRefusedException.invalid;

import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.lock.model.UserBlock;
import io.rtmlocks.lock.model.UserBlock.RefusedTokens;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request to sign a user out, and the rules for which logins the resulting {@link UserBlock} refuses.
 *
 * <pre>
 * login                       | refused
 * ----------------------------+-----------------------------------------------------------------------------------------
 * any                         | until the ban ends, if there is one
 * a token with iat            | if iat is not after the sign-out, or after the iat of a token that the user's sessions had
 * a token without iat         | if it was issued before the sign-out, supposing that it lives as long as those tokens
 *   and no session was known  | always if the sign-out is strict, else never
 * no token (auth.mode none)   | no
 * </pre>
 *
 * @param banMillis for how long every login is refused, 0 for not at all
 * @param seen the tokens of the user's sessions at all nodes
 * @param isStrict whether a token is refused when nothing tells its age
 */
public record SignOut(String userId, long banMillis, Revocation revocation, SeenTokens seen, boolean isStrict) {

    /**
     * What the sessions of a user show of the tokens that the application issues.
     *
     * @param latestIssuedMillis the latest {@code iat}, which is ahead of this node's time if the issuer's clock is; 0 for none
     * @param longestLifeMillis the most time that a token had left when it was presented; 0 for none
     */
    public record SeenTokens(long latestIssuedMillis, long longestLifeMillis) {

        public static final SeenTokens NONE = new SeenTokens(0, 0);

        public SeenTokens plus(SeenTokens other) {
            return new SeenTokens(
                    Math.max(latestIssuedMillis, other.latestIssuedMillis),
                    Math.max(longestLifeMillis, other.longestLifeMillis));
        }
    }

    private static final long MILLIS_PER_SECOND = 1_000;

    /** A copy of a lifted block may be with a shard or a gateway that is out of reach, and must not come back with it. */
    private static final long LIFTED_MILLIS = 24 * 3_600_000;

    /**
     * The block of this sign-out. It refuses all that the former one does.
     *
     * @param former the present block of the user, if any
     * @param tokenLifeMillisMax after this time every token that exists now has expired
     */
    public UserBlock toBlock(@Nullable UserBlock former, long nowMillis, long tokenLifeMillisMax) {
        long stampMillis = stampAfter(former, nowMillis);
        RefusedTokens before = former != null && former.isInForce(nowMillis) ? former.tokens() : null;
        long bannedUntilMillis =
                Math.max(banMillis == 0 ? 0 : stampMillis + banMillis, before == null ? 0 : before.allUntilMillis());
        RefusedTokens tokens = new RefusedTokens(
                Math.max(
                        Math.max(stampMillis, seen.latestIssuedMillis),
                        before == null ? 0 : before.issuedUntilMillis()),
                lifeMillis(before),
                bannedUntilMillis > nowMillis ? bannedUntilMillis : 0);
        long expiredMillis =
                stampMillis + Math.max(tokenLifeMillisMax + 2 * TokenVerifier.LEEWAY_MS, tokens.lifeMillis());
        long endMillis = Math.max(
                Math.max(expiredMillis, bannedUntilMillis), before == null || former == null ? 0 : former.endMillis());
        return new UserBlock(userId, stampMillis, endMillis, tokens, revocation);
    }

    /** Tokens live for whole seconds, and some of that time has passed when a client presents one. */
    private long lifeMillis(@Nullable RefusedTokens before) {
        long formerMillis = before == null ? 0 : before.lifeMillis();
        if (formerMillis == RefusedTokens.UNKNOWN_LIFE) {
            return formerMillis;
        }
        long seenMillis = (seen.longestLifeMillis + MILLIS_PER_SECOND - 1) / MILLIS_PER_SECOND * MILLIS_PER_SECOND;
        long knownMillis = Math.max(seenMillis, formerMillis);
        return knownMillis == 0 && isStrict ? RefusedTokens.UNKNOWN_LIFE : knownMillis;
    }

    /** The block that takes the place of this one, and refuses nothing. */
    public static UserBlock lift(UserBlock block, long nowMillis) {
        long stampMillis = stampAfter(block, nowMillis);
        return new UserBlock(block.userId(), stampMillis, stampMillis + LIFTED_MILLIS, null, new Revocation("", ""));
    }

    private static long stampAfter(@Nullable UserBlock former, long nowMillis) {
        return former == null ? nowMillis : Math.max(nowMillis, former.stampMillis() + 1);
    }

    /** @return why the block of the user refuses a login with this access, null if it does not */
    public static @Nullable LoginRefusedException refusal(@Nullable UserBlock block, Access access, long nowMillis) {
        RefusedTokens tokens = block == null || !block.isInForce(nowMillis) ? null : block.tokens();
        if (block == null || tokens == null) {
            return null;
        }
        if (nowMillis < tokens.allUntilMillis()) {
            return invalid("the user is banned until " + time(tokens.allUntilMillis()));
        }
        if (access.expiresAtUtcMillis() == Access.NEVER) {
            return null;
        }
        String signedOut = "the user was signed out at " + time(block.stampMillis());
        if (access.issuedAtUtcMillis() != Access.UNKNOWN) {
            return access.issuedAtUtcMillis() <= tokens.issuedUntilMillis()
                    ? invalid(signedOut + ", after this token was issued: get a new one")
                    : null;
        }
        boolean mayBeOlder = tokens.lifeMillis() == RefusedTokens.UNKNOWN_LIFE
                || access.expiresAtUtcMillis() - tokens.lifeMillis() <= block.stampMillis();
        return mayBeOlder
                ? invalid(signedOut + ", and this token may be older: get a new one that has the claim iat")
                : null;
    }

    private static Instant time(long utcMillis) {
        return Instant.ofEpochMilli(utcMillis).truncatedTo(ChronoUnit.SECONDS);
    }
}
