// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.embedded;

import io.rtmlocks.cluster.InitRequest;
import io.rtmlocks.config.ConfigKey;
import io.rtmlocks.config.HeapShares;
import io.rtmlocks.config.Purpose;
import io.rtmlocks.config.ResolvedSettings;
import io.rtmlocks.node.DevNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts an {@link EmbeddedNode}. The settings are those of {@code conf/rtm-locks.yaml}, with these differences:
 *
 * <ul>
 *   <li>Both ports default to any free port.
 *   <li>The limits that depend on the heap are derived from half of it, so that clients cannot use up the app's memory.
 *   <li>The section {@code log} and {@code node.lowerCompilerPriority} have no effect, because they concern the whole process.
 *   <li>{@code cluster.members} must be empty.
 * </ul>
 *
 * <p>The methods of this class override the {@linkplain #environment environment}, which overrides the {@linkplain #configFile file}.
 */
public final class NodeBuilder {
    private final boolean isDev;
    private final Map<String, String> settings = new HashMap<>();
    private Map<String, String> environment = Map.of();
    private @Nullable Path file;
    private @Nullable InitRequest init;

    NodeBuilder(boolean isDev) {
        this.isDev = isDev;
    }

    /** Sets {@code data.dir}, the folder in which the locks survive a restart. An empty folder needs {@link #initialize}. */
    public NodeBuilder dataDir(Path folder) {
        return set(ConfigKey.DATA_DIR.path(), folder);
    }

    /** Makes the node require login tokens that are signed with this secret, which must have at least 32 bytes. */
    public NodeBuilder secret(String secret) {
        return set(ConfigKey.AUTH_HMAC_SECRET.path(), secret).set(ConfigKey.AUTH_MODE.path(), "jwt");
    }

    /** Sets {@code http.port}, the port for clients. */
    public NodeBuilder port(int port) {
        return set(ConfigKey.HTTP_PORT.path(), port);
    }

    /** Sets {@code http.allowedOrigins}, the origins of the app's pages, such as {@code https://app.example.com}. */
    public NodeBuilder allowedOrigins(String... origins) {
        return set(ConfigKey.HTTP_ALLOWED_ORIGINS.path(), List.of(origins));
    }

    /**
     * Sets any setting. {@link #start} refuses an unknown name or an invalid value.
     *
     * @param name such as {@code lock.ttlMaxSeconds}
     * @param value a string, number, boolean, path, {@link Duration} or collection
     */
    public NodeBuilder set(String name, Object value) {
        String text = switch (Objects.requireNonNull(value, name + " must not be null")) {
            case Duration duration -> duration.toMillis() + "ms";
            case Collection<?> list -> list.stream().map(String::valueOf).collect(Collectors.joining(","));
            default -> value.toString();
        };
        settings.put(name, text);
        return this;
    }

    /** Reads settings from a YAML file, as {@code serve -c} does. */
    public NodeBuilder configFile(Path yaml) {
        file = yaml;
        return this;
    }

    /** Reads settings from variables such as {@code RTM_DATA_DIR}. By default, none are read: pass {@link System#getenv()} for that. */
    public NodeBuilder environment(Map<String, String> variables) {
        environment = Map.copyOf(variables);
        return this;
    }

    /**
     * Lets the node start with an empty data folder. It has no effect on a folder that has data. Pass {@link Init#NEW} only at the first
     * start, for example if the app is given an option for that. Otherwise, a node whose volume is missing would grant locks that still
     * have owners.
     */
    public NodeBuilder initialize(Init why) {
        init = switch (why) {
            case NEW -> new InitRequest(true, false);
            case AFTER_LOSS -> new InitRequest(false, false);
        };
        return this;
    }

    /**
     * Starts a node, and blocks until it is ready. In a Vert.x app, deploy a {@link NodeVerticle} instead.
     *
     * @throws EmbeddedNodeException if the settings are invalid, or a port or the folder cannot be used. Nothing is left running then
     */
    public EmbeddedNode start() {
        ResolvedSettings resolved = ResolvedSettings.ofEmbeddedNode(defaults(), file, environment, settings);
        return new NodeSupervisor(resolved, isDev ? Purpose.DEV : Purpose.SERVE, init).start();
    }

    private Map<ConfigKey, Object> defaults() {
        Map<ConfigKey, Object> defaults = new EnumMap<>(ConfigKey.class);
        if (isDev) {
            defaults.putAll(DevNodes.defaults());
        }
        defaults.put(ConfigKey.HTTP_PORT, 0);
        defaults.put(ConfigKey.MANAGEMENT_PORT, 0);
        HeapShares whole = HeapShares.current();
        HeapShares half = whole.withHeapBytes(whole.heapBytes() / 2);
        defaults.put(ConfigKey.LIMITS_STATE_BYTES, half.stateBytes());
        defaults.put(ConfigKey.LIMITS_BUFFER_BYTES, Math.min(Integer.MAX_VALUE, half.bufferBytes()));
        defaults.put(ConfigKey.LIMITS_CONNECTIONS, half.connections());
        return defaults;
    }
}
