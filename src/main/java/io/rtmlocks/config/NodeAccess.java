// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a command finds the node of this machine, and which authority it trusts. The other settings need not be valid, because an
 * operator's shell usually lacks the node's secrets. A method throws {@link ConfigException} if one of its settings is invalid.
 */
public final class NodeAccess {
    /** The data folder of the systemd unit, which sets it in a variable that an operator's shell lacks. */
    private static final String USUAL_DATA_FOLDER = "/var/lib/rtm-locks";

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

    /** The file in which the node keeps its token if it has no {@code management.token}. */
    public ManagementTokenFile tokenFile() {
        String folder = settings.valueText(ConfigKey.DATA_DIR);
        return new ManagementTokenFile(Path.of(folder.isEmpty() ? USUAL_DATA_FOLDER : folder));
    }

    /**
     * The management token for a request to this host: the one in the settings, or else the one in the {@link #tokenFile}. Empty if there
     * is none, or if the host is another machine, which must not learn the token of this machine's node.
     */
    public Optional<String> managementToken(String host) {
        boolean isThisMachine = HostAddress.isLoopback(host)
                || host.replaceAll("[\\[\\]]", "").equals(settings.valueText(ConfigKey.MANAGEMENT_HOST))
                || HostAddress.ofThisMachine().contains(host);
        if (!isThisMachine) {
            return Optional.empty();
        }
        String configured = settings.validText(ConfigKey.MANAGEMENT_TOKEN);
        return configured.isEmpty() ? tokenFile().read() : Optional.of(configured);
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
