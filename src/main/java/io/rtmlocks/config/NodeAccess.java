// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where a command finds the node of this machine, and which authority it trusts. The other settings need not be valid, because an
 * operator's shell usually lacks the node's secrets. A method throws {@link ConfigException} if one of its settings is invalid.
 */
public final class NodeAccess {
    private final ResolvedSettings settings;
    private final boolean isAuthorityInEnvironment;

    /** @param isStrict whether to fail for any wrong name or value */
    public NodeAccess(@Nullable Path file, Map<String, String> environment, boolean isStrict) {
        Map<String, String> variables = new HashMap<>(environment);
        // A secret's file may be a pipe, which can be read only once.
        variables.keySet().removeIf(name -> !isStrict && name.endsWith(Secret.FILE_SUFFIX));
        settings = ResolvedSettings.read(file, variables, Map.of());
        isAuthorityInEnvironment = environment.containsKey(ConfigKey.OUTBOUND_TLS_AUTHORITY.environmentVariable());
        if (isStrict) {
            settings.requireValidValues();
        }
    }

    /** Ends with a slash. */
    public String managementUrl() {
        return url("http", ConfigKey.MANAGEMENT_HOST, ConfigKey.MANAGEMENT_PORT);
    }

    public String socketUrl() {
        String scheme = settings.validText(ConfigKey.HTTP_TLS_CERTIFICATE).isEmpty() ? "ws" : "wss";
        return url(scheme, ConfigKey.HTTP_HOST, ConfigKey.HTTP_PORT) + "rtm";
    }

    /**
     * A PEM file, or empty for none. A file that this user cannot read counts as none, because it may be meant only for the node's own
     * requests. A command then trusts only Java's authorities. But if the user's own environment names a file that does not exist,
     * that is a mistake, so the name is returned and the command fails with it.
     */
    public String tlsAuthority() {
        String file = settings.validText(ConfigKey.OUTBOUND_TLS_AUTHORITY);
        boolean isMistyped = isAuthorityInEnvironment && Files.notExists(Path.of(file));
        return isMistyped || new File(file).canRead() ? file : "";
    }

    /** A sentence, with a leading space, to add to the message for an untrusted server. Empty unless the authority was left out. */
    public String authorityAdvice() {
        String file = settings.validText(ConfigKey.OUTBOUND_TLS_AUTHORITY);
        return file.equals(tlsAuthority())
                ? ""
                : " This user cannot read outbound.tlsAuthority, which is " + file + ".";
    }

    private String url(String scheme, ConfigKey host, ConfigKey port) {
        return HostAddress.url(scheme, settings.validText(host), Integer.parseInt(settings.validText(port)));
    }
}
