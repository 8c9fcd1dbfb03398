// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.config.Config.ClusterSettings;
import io.rtmlocks.tls.Credentials;
import io.rtmlocks.tls.DerivedCredentials;
import io.rtmlocks.tls.UnusablePemException;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;

/**
 * Mutual TLS for messages between nodes. The certificates are those of the settings, or derived from the cluster's secret. Without either,
 * messages are not encrypted.
 *
 * <p>A peer is authenticated by the authority that signed its certificate, not by its host name: every certificate of that authority is
 * a node.
 */
final class BusTls {

    private BusTls() {}

    /** @throws UnusablePemException when a certificate or key of the settings cannot be used */
    static void configure(EventBusOptions bus, ClusterSettings settings) throws UnusablePemException {
        if (settings.tls().isSet()) {
            require(bus, settings.tls().read(), Credentials.readTrustAnchors(Path.of(settings.tlsAuthority())));
        } else if (!settings.secret().isEmpty()) {
            List<Credentials> accepted = ClusterKey.allOf(settings, "bus").stream()
                    .map(key -> DerivedCredentials.of(key.bytes()))
                    .toList();
            require(
                    bus,
                    accepted.get(0),
                    accepted.stream()
                            .flatMap(each -> each.certificateChain().stream())
                            .toList());
        }
    }

    private static void require(EventBusOptions bus, Credentials own, List<X509Certificate> authorities) {
        bus.setSsl(true)
                .setKeyCertOptions(own.keyStoreOptions())
                .setTrustOptions(Credentials.trustStoreOptions(authorities))
                .setClientAuth(ClientAuth.REQUIRED)
                .setEnabledSecureTransportProtocols(Set.of("TLSv1.3"));
    }
}
