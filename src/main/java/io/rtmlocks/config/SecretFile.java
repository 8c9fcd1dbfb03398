// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.support.reload.WatchedFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A secret that the node has read from a file, which a variable such as {@code RTM_MANAGEMENT_TOKEN_FILE} names.
 *
 * <p>Only the management token is reloaded, because a wrong token affects nobody but operators. A change to any other secret is only
 * reported. A node cannot tell a mistake from an intended change, so all nodes would load a wrong login secret or cluster secret at once,
 * and lock out all clients or split the cluster.
 */
public record SecretFile(ConfigKey key, Path file, Secret atStart) {

    /** Creates a watched file whose value is the secret that is currently in use. */
    public WatchedFile<String> toWatchedFile() {
        return new WatchedFile<>(WatchedFile.Kind.SECRET, List.of(file), atStart.value(), this::next);
    }

    private String next(String previous) {
        String variable = key.environmentVariable();
        String secret;
        try {
            secret = Secret.read(Map.of(variable + Secret.FILE_SUFFIX, file.toString()), variable, !atStart.isText())
                    .orElseThrow()
                    .value();
        } catch (ConfigException e) {
            throw new IllegalArgumentException(String.join("; ", e.problems()), e);
        }
        if (secret.equals(previous)) {
            return previous;
        }
        if (key != ConfigKey.MANAGEMENT_TOKEN) {
            throw new IllegalArgumentException(
                    key.path() + " changes only with a restart: see operating/security.md in the manual");
        }
        if (!TokenKey.isLongSecret(secret)) {
            throw new IllegalArgumentException(
                    key.path() + " must have at least " + TokenKey.SECRET_BYTES_MIN + " bytes");
        }
        if (!Secret.fitsInHeader(secret)) {
            throw new IllegalArgumentException(
                    key.path() + " has a line break or another character that HTTP cannot carry");
        }
        return secret;
    }
}
