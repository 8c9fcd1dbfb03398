// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.config.Config.ClusterSettings;
import io.rtmlocks.support.reload.WatchedFile;
import io.rtmlocks.support.tls.Credentials;
import io.rtmlocks.support.tls.CurrentKeyManager;
import io.rtmlocks.support.tls.CurrentTrustManager;
import io.rtmlocks.support.tls.DerivedCredentials;
import io.rtmlocks.support.tls.UnusablePemException;
import io.rtmlocks.support.tls.WatchedCertificates;
import io.rtmlocks.support.tls.WatchedCertificates.Mutual;
import io.vertx.core.Future;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.TrustOptions;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS for messages between nodes. The certificates are those of the settings, or derived from the cluster's secret. Without either,
 * messages are not encrypted.
 *
 * <p>A peer is authenticated by the authority that signed its certificate, not by its host name: every certificate of that authority is
 * a node.
 */
final class BusTls {
    private final EventBusOptions options;

    /** Null unless the settings name certificates. */
    private final @Nullable WatchedFile<Mutual> files;

    /**
     * Adds the certificates to the options of a bus that has not started yet.
     *
     * @throws UnusablePemException when a certificate or key of the settings cannot be used
     */
    BusTls(EventBusOptions options, ClusterSettings settings) throws UnusablePemException {
        this.options = options;
        this.files = settings.tls().isSet()
                ? WatchedCertificates.ofCluster(
                        Path.of(settings.tls().certificate()),
                        Path.of(settings.tls().key()),
                        Path.of(settings.tlsAuthority()))
                : null;
        if (files != null) {
            enableMutualTls(files.get().own(), files.get().authorities());
        } else if (!settings.secret().isEmpty()) {
            // The first is this node's own. A second one is accepted while the secret is being rotated.
            List<Credentials> accepted = ClusterKey.allOf(settings, "bus").stream()
                    .map(key -> DerivedCredentials.of(key.bytes()))
                    .toList();
            enableMutualTls(
                    accepted.getFirst(),
                    accepted.stream()
                            .flatMap(each -> each.certificateChain().stream())
                            .toList());
        }
    }

    private void enableMutualTls(Credentials own, List<X509Certificate> authorities) {
        options.setSsl(true)
                .setKeyCertOptions(own.keyStoreOptions())
                .setTrustOptions(Credentials.trustStoreOptions(authorities))
                .setClientAuth(ClientAuth.REQUIRED)
                .setEnabledSecureTransportProtocols(Set.of("TLSv1.3"));
    }

    /**
     * Makes new connections of the running bus use the latest content of the files. Vert.x has no API for that: it passes the options on as
     * JSON, which can hold only fixed key stores, and keeps the server and the client of the bus private.
     *
     * @return the files, for the caller to watch; empty unless the settings name certificates
     */
    Future<List<WatchedFile<?>>> followFiles(EventBus bus) {
        WatchedFile<Mutual> current = files;
        if (current == null) {
            return Future.succeededFuture(List.of());
        }
        KeyCertOptions keys =
                KeyCertOptions.wrap(new CurrentKeyManager(() -> current.get().own()));
        TrustOptions trust =
                TrustOptions.wrap(new CurrentTrustManager(() -> current.get().authorities()));
        NetServerOptions server =
                new NetServerOptions(options.toJson()).setKeyCertOptions(keys).setTrustOptions(trust);
        NetClientOptions client = new NetClientOptions(options.toJson())
                .setHostnameVerificationAlgorithm("")
                .setKeyCertOptions(keys)
                .setTrustOptions(trust);
        return Future.all(
                        fieldOf(bus, "server", NetServer.class).updateSSLOptions(server.getSslOptions(), true),
                        fieldOf(bus, "client", NetClient.class).updateSSLOptions(client.getSslOptions(), true))
                .map(List.of(current));
    }

    private static <T> T fieldOf(EventBus bus, String name, Class<T> type) {
        try {
            Field field = bus.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return type.cast(field.get(bus));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the event bus of this version of Vert.x has no field " + name, e);
        }
    }
}
