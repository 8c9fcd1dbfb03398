// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import io.rtmlocks.auth.ClaimRules;
import io.rtmlocks.auth.ProviderRules;
import io.rtmlocks.auth.RequiredClaim;
import io.rtmlocks.auth.Rights;
import io.rtmlocks.auth.TokenAlgorithm;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The section {@code auth} of a {@link Config}: the authentication of clients.
 *
 * @param algorithms the accepted signature algorithms of tokens
 * @param hmacSecret the secret for HS256; empty or at least 32 bytes long
 * @param hmacSecretAlso a second accepted secret for HS256 during a rotation; empty or at least 32 bytes long
 * @param keysFile the file of public keys; empty for none
 * @param keysUrl the URL of an identity provider's public keys; empty for none
 * @param ticketKeysFile the file of private keys that sign tickets; if it is empty, a key is derived from the secret of the cluster
 * @param issuer the accepted issuers of tokens, separated by commas; empty for any
 * @param audience the accepted audiences of tokens, separated by commas; if it is empty, tokens must have none
 * @param trustUserClaim whether the operator vouches that a value of the user claim means the same person in all of the provider's tokens
 * @param requiredClaims further conditions that a token must meet, each in the syntax of {@link RequiredClaim}
 * @param tokenLifeMaxSeconds the longest accepted lifetime of a token; 0 for no limit
 * @param defaultAllow the rights of a token that has no {@code allow} claim: a list of rules. An empty list and the single word
 *     {@value #NO_RIGHTS} grant none
 * @param nameClaim the claim whose value other users see as a display name; empty for none
 * @param pictureClaim the claim that holds the URL of the avatar that other users see; empty for none
 */
public record AuthSettings(
        Mode mode,
        Set<TokenAlgorithm> algorithms,
        String hmacSecret,
        String hmacSecretAlso,
        String keysFile,
        String keysUrl,
        int keysRefreshSeconds,
        String ticketKeysFile,
        String issuer,
        String audience,
        String audienceClaim,
        String userClaim,
        boolean trustUserClaim,
        List<String> requiredClaims,
        int tokenLifeMaxSeconds,
        List<String> defaultAllow,
        String nameClaim,
        String pictureClaim) {
    static final String NO_RIGHTS = "none";

    /** Whether clients need a token. */
    public enum Mode {
        /** A client logs in with any user id and without a token. */
        NONE,
        /** A client logs in with a signed token. */
        JWT
    }

    ClaimRules claimRules() {
        return new ClaimRules(
                accepted(issuer),
                accepted(audience),
                audienceClaim,
                userClaim,
                tokenLifeMaxSeconds,
                defaultRights(),
                claimConditions(),
                keysUrl.isEmpty() ? null : providerRules());
    }

    /** @throws IllegalArgumentException if a condition is invalid, which cannot happen once the settings are validated */
    List<RequiredClaim> claimConditions() {
        return requiredClaims.stream().map(RequiredClaim::new).toList();
    }

    private ProviderRules providerRules() {
        return new ProviderRules(
                Set.copyOf(List.of(issuer, ValueRule.splitList(issuer).getFirst())), trustUserClaim);
    }

    /**
     * Splits a comma-separated list of accepted values. A single value can contain commas, as a distinguished name does, so the unsplit
     * text is accepted too.
     */
    private static Set<String> accepted(String list) {
        return Stream.concat(Stream.of(list), ValueRule.splitList(list).stream())
                .filter(each -> !each.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** @throws IllegalArgumentException if a rule is invalid, which cannot happen once the settings are validated */
    public Rights defaultRights() {
        if (defaultAllow.size() == 1 && defaultAllow.getFirst().equalsIgnoreCase(NO_RIGHTS)) {
            return Rights.NONE;
        }
        // The list was split at every comma, also between the rights of one rule. An element without "=" therefore
        // continues the previous rule.
        List<String> rules = new ArrayList<>();
        for (String element : defaultAllow) {
            boolean isNewRule = rules.isEmpty() || element.contains("=");
            rules.add(isNewRule ? element : rules.removeLast() + ',' + element);
        }
        return Rights.of(rules);
    }

    /** Omits the secrets, and also {@code keysUrl}, because its query can contain a secret. */
    @Override
    public String toString() {
        return "AuthSettings[mode=" + mode + ", algorithms=" + algorithms + ", keysFile=" + keysFile + ", issuer="
                + issuer + ", audience=" + audience + ", defaultAllow=" + defaultAllow + ']';
    }
}
