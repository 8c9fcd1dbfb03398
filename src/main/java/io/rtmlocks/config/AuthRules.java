// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static io.rtmlocks.auth.TokenKey.SECRET_BYTES_MIN;
import static io.rtmlocks.auth.TokenKey.isLongSecret;

import io.rtmlocks.auth.KeyFile;
import io.rtmlocks.auth.TokenAlgorithm;
import io.rtmlocks.support.outbound.HttpUrl;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The part of {@link ConfigRules} that checks the section {@code auth}. */
record AuthRules(Config config, ResolvedSettings settings, Purpose purpose) {

    void validate() {
        AuthSettings auth = config.auth();
        if (auth.mode() == AuthSettings.Mode.NONE) {
            validateWithoutTokens();
        } else {
            validateWithTokens(auth);
        }
        if (!auth.ticketKeysFile().isEmpty()) {
            check(ConfigKey.AUTH_TICKET_KEYS_FILE, () -> KeyFile.ofTicketKeys(Path.of(auth.ticketKeysFile())));
        }
    }

    /** An operator who has set a key or a rule for tokens believes that the node checks them. */
    private void validateWithoutTokens() {
        List<String> unused = Stream.of(ConfigKey.values())
                .filter(key ->
                        key.isForLoginTokens() && !settings.valueText(key).equals(key.defaultValue()))
                .map(key -> key.path() + " (from " + settings.sourceOf(key) + ")")
                .toList();
        settings.require(
                unused.isEmpty(),
                ConfigKey.AUTH_MODE,
                "it must be jwt, or no login token is checked. To run without tokens, remove "
                        + String.join(", ", unused));
        settings.require(
                config.insecure().anonymous()
                        || HostAddress.isLoopback(config.http().host()),
                ConfigKey.AUTH_MODE,
                "none is allowed only on a loopback address: set auth.mode to jwt, or http.host to 127.0.0.1 (it is "
                        + config.http().host() + ", from " + settings.sourceOf(ConfigKey.HTTP_HOST) + ")");
    }

    private void validateWithTokens(AuthSettings auth) {
        settings.require(
                !auth.algorithms().isEmpty(), ConfigKey.AUTH_ALGORITHMS, "it must name at least one algorithm");
        validatePublicKeys(auth);
        validateSecret(auth);
        ConfigRules.requireEmptyOrLong(settings, ConfigKey.AUTH_HMAC_SECRET_ALSO, auth.hmacSecretAlso());
        if (!auth.keysUrl().isEmpty()) {
            validateProvider(auth);
        }
        check(ConfigKey.AUTH_REQUIRED_CLAIMS, auth::claimConditions);
        check(ConfigKey.AUTH_DEFAULT_ALLOW, auth::defaultRights);
    }

    private void validateSecret(AuthSettings auth) {
        if (purpose == Purpose.COMMAND || !auth.algorithms().contains(TokenAlgorithm.HS256)) {
            ConfigRules.requireEmptyOrLong(settings, ConfigKey.AUTH_HMAC_SECRET, auth.hmacSecret());
            return;
        }
        String alternatives = auth.hmacSecret().isEmpty()
                ? ". Set it to the secret with which your backend signs login tokens. To let every client log in as any user"
                        + " instead, set auth.mode to none"
                : "";
        settings.require(
                isLongSecret(auth.hmacSecret()),
                ConfigKey.AUTH_HMAC_SECRET,
                "it must have at least " + SECRET_BYTES_MIN + " bytes when auth.algorithms contains HS256"
                        + alternatives,
                ConfigKey.AUTH_ALGORITHMS,
                ConfigKey.AUTH_MODE);
    }

    /** A public-key algorithm requires a file or URL with keys, and such a file or URL requires a public-key algorithm. */
    private void validatePublicKeys(AuthSettings auth) {
        Set<TokenAlgorithm> algorithmsWithoutKey = new TreeSet<>(auth.algorithms());
        algorithmsWithoutKey.removeIf(TokenAlgorithm::isSymmetric);
        if (auth.keysFile().isEmpty() && auth.keysUrl().isEmpty()) {
            settings.require(
                    purpose == Purpose.COMMAND || algorithmsWithoutKey.isEmpty(),
                    ConfigKey.AUTH_KEYS_FILE,
                    "it or auth.keysUrl must name the public keys when auth.algorithms contains "
                            + algorithmsWithoutKey,
                    ConfigKey.AUTH_KEYS_URL);
        } else if (algorithmsWithoutKey.isEmpty()) {
            settings.markInvalid(
                    ConfigKey.AUTH_ALGORITHMS,
                    "auth.keysFile and auth.keysUrl have public keys, which HS256 does not use: add the algorithm that signs your tokens");
        } else if (!auth.keysFile().isEmpty()) {
            check(
                    ConfigKey.AUTH_KEYS_FILE,
                    () -> KeyFile.read(Path.of(auth.keysFile()))
                            .keys()
                            .forEach(key -> key.algorithms().forEach(algorithmsWithoutKey::remove)));
            settings.require(
                    algorithmsWithoutKey.isEmpty() || !auth.keysUrl().isEmpty(),
                    ConfigKey.AUTH_KEYS_FILE,
                    "the file has no key for " + algorithmsWithoutKey
                            + ": add one, or remove the algorithm from auth.algorithms");
        }
    }

    private void validateProvider(AuthSettings auth) {
        HttpUrl url = HttpUrl.parse(auth.keysUrl()).orElseThrow();
        settings.require(
                url.isTls() || url.isLoopback() || config.insecure().keysOverHttp(),
                ConfigKey.AUTH_KEYS_URL,
                "anyone who can change an unencrypted response can log in as any user: use https, or set"
                        + " insecure.keysOverHttp on a network that you trust");
        settings.require(
                !auth.issuer().isEmpty(),
                ConfigKey.AUTH_ISSUER,
                "it must be set with auth.keysUrl, because a provider may sign for all its customers with the same keys:"
                        + " use the iss of your tokens");
        settings.require(
                !auth.defaultAllow().isEmpty(),
                ConfigKey.AUTH_DEFAULT_ALLOW,
                "it must be set with auth.keysUrl, because the tokens of a provider usually have no allow claim: give rules"
                        + " such as documents=subscribe,get,create,acquire,release, or " + AuthSettings.NO_RIGHTS);
    }

    /** Runs the reader, and marks the setting as invalid if the reader throws an {@link IllegalArgumentException}. */
    private void check(ConfigKey key, Runnable reader) {
        try {
            reader.run();
        } catch (IllegalArgumentException e) {
            settings.markInvalid(key, String.valueOf(e.getMessage()));
        }
    }
}
