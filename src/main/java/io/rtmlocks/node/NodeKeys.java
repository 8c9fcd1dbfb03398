// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.auth.Authenticator;
import io.rtmlocks.auth.KeyFile;
import io.rtmlocks.auth.TicketSigner;
import io.rtmlocks.config.Config;
import io.rtmlocks.config.LoginKeys;
import io.rtmlocks.config.Secret;
import io.rtmlocks.support.reload.FileWatcher;
import io.rtmlocks.support.reload.WatchedFile;
import io.rtmlocks.support.tls.Credentials;
import io.rtmlocks.support.tls.CurrentKeyManager;
import io.rtmlocks.support.tls.WatchedCertificates;
import io.vertx.core.Vertx;
import io.vertx.core.net.KeyCertOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a node: those that verify logins, sign tickets and sign the tokens with which sessions resume, and its certificate.
 * Those in files are reloaded when the files change.
 *
 * <p>Sessions resume on any node of a cluster, and tickets are valid for all, so its nodes derive these keys from their common secret. A
 * single node has a secret of its own, which survives restarts in its data folder.
 */
final class NodeKeys {
    private static final String RESUME_PREFIX = "rtm-locks resume ";

    private final Config config;
    private final String nodeSecret;
    private final FileWatcher files;

    /** @param data null for a node that keeps everything in memory */
    NodeKeys(Config config, @Nullable DataFolder data, FileWatcher files) {
        this.files = files;
        this.config = config;
        this.nodeSecret = data == null ? Secret.random() : data.resumeKey();
    }

    Authenticator authenticator(Vertx vertx) {
        return switch (config.auth().mode()) {
            case NONE -> Authenticator.ANONYMOUS;
            case JWT -> new LoginKeys(config).authenticator(vertx, files);
        };
    }

    TicketSigner ticketSigner() {
        Config.ClusterSettings cluster = config.cluster();
        if (config.auth().ticketKeysFile().isEmpty()) {
            return cluster.isSingleNode()
                    ? TicketSigner.ofSecret(cluster.name(), nodeSecret)
                    : TicketSigner.ofSecret(cluster.name(), cluster.secret(), cluster.secretAlso());
        }
        KeyFile file = KeyFile.ofTicketKeys(Path.of(config.auth().ticketKeysFile()));
        file.watch(files);
        return TicketSigner.ofFile(cluster.name(), file);
    }

    /** The certificate for clients; empty if they connect without TLS. */
    Optional<KeyCertOptions> tls() {
        Config.TlsFiles tls = config.http().tls();
        if (!tls.isSet()) {
            return Optional.empty();
        }
        WatchedFile<Credentials> certificate =
                WatchedCertificates.ofServer(Path.of(tls.certificate()), Path.of(tls.key()));
        files.watch(certificate);
        return Optional.of(KeyCertOptions.wrap(new CurrentKeyManager(certificate)));
    }

    /** The secrets for resume tokens. The first signs new tokens, and a token signed with any of them is accepted. */
    List<String> resumeSecrets() {
        Config.ClusterSettings cluster = config.cluster();
        String first = cluster.isSingleNode() ? nodeSecret : RESUME_PREFIX + cluster.secret();
        return cluster.secretAlso().isEmpty() ? List.of(first) : List.of(first, RESUME_PREFIX + cluster.secretAlso());
    }
}
