// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Gives each new TLS connection the current credentials. Existing connections stay open after a change. Unlike the key stores of Vert.x,
 * it accepts a chain that is out of order or repeats a certificate. Thread-safe.
 */
public final class CurrentKeyManager extends X509ExtendedKeyManager {
    private final Supplier<Credentials> current;

    /**
     * The credentials that handshakes have chosen, by alias. A handshake asks for the key and the certificate in separate calls, and this
     * map gives it a matching pair even if the credentials are renewed between the calls.
     */
    private final Map<String, Credentials> byAlias = new ConcurrentHashMap<>();

    public CurrentKeyManager(Supplier<Credentials> current) {
        this.current = current;
    }

    private @Nullable String aliasFor(String... keyTypes) {
        Credentials credentials = current.get();
        if (Stream.of(keyTypes).noneMatch(credentials.privateKey().getAlgorithm()::equals)) {
            return null;
        }
        String alias = String.valueOf(System.identityHashCode(credentials));
        if (byAlias.put(alias, credentials) == null) {
            byAlias.entrySet()
                    .removeIf(each -> !each.getKey().equals(alias)
                            && each.getValue().expiresAt().isBefore(Instant.now()));
        }
        return alias;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        Credentials chosen = byAlias.get(alias);
        return chosen == null ? null : chosen.privateKey();
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        Credentials chosen = byAlias.get(alias);
        return chosen == null ? null : chosen.certificateChain().toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyType);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return aliasFor(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return aliasFor(keyTypes);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return Stream.ofNullable(aliasFor(keyType)).toArray(String[]::new);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return getServerAliases(keyType, issuers);
    }
}
