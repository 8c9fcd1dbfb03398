// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import io.rtmlocks.auth.KeyFile;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.auth.TokenVerifier;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The configured keys that verify login tokens: secrets for HS256, and public keys in a file that is read again when it changes. */
public final class LoginKeys {
    private final Config.AuthSettings auth;
    private final List<TokenKey> secretKeys;
    private final @Nullable KeyFile keyFile;

    /** @throws IllegalArgumentException if a key cannot be used; never for validated settings with {@code auth.mode} jwt */
    public LoginKeys(Config.AuthSettings auth) {
        this.auth = auth;
        this.secretKeys = Stream.of(auth.hmacSecret(), auth.hmacSecretAlso())
                .filter(secret -> !secret.isEmpty())
                .map(TokenKey::ofSecret)
                .toList();
        this.keyFile = auth.keysFile().isEmpty() ? null : KeyFile.read(Path.of(auth.keysFile()));
    }

    private List<TokenKey> currentKeys() {
        return keyFile == null
                ? secretKeys
                : Stream.concat(secretKeys.stream(), keyFile.keys().stream()).toList();
    }

    public TokenVerifier tokenVerifier() {
        return new TokenVerifier(
                new TokenVerifier.Requirements(auth.algorithms(), auth.issuer(), auth.audience()), this::currentKeys);
    }

    /** Reloads the file of keys when it changes, until this {@link Vertx} is closed. */
    public void watch(Vertx vertx) {
        if (keyFile != null) {
            keyFile.watch(vertx);
        }
    }
}
