// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import io.rtmlocks.config.Config;
import io.rtmlocks.config.ConfigKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The settings that the nodes of tests have in place of the defaults, unless a test sets them itself. Clients need no login token. If a
 * test turns tokens on, those without {@code allow} have all rights and may last for any time. The demo is served, and a new cluster begins
 * by itself. To get the real default of one of these settings, a test sets it to that value.
 */
public final class TestSettings {

    /** The {@code management.token} of nodes that are processes. A node in the test's process needs none on loopback. */
    public static final String MANAGEMENT_TOKEN = "the-management-token-of-the-nodes-in-tests";

    private static final String CLUSTER_SECRET = "the-cluster-secret-of-the-nodes-in-tests";
    private static final int INIT_WITHIN_SECONDS = 3_000;

    private TestSettings() {}

    /**
     * For a node in the test's process, which keeps its state in memory unless {@code data.dir} is set.
     *
     * @param settings values by path, such as {@code "http.port"}
     */
    public static Config config(Map<String, String> settings) {
        return Config.of(complete(settings, ConfigKey::path));
    }

    /**
     * The environment variables for a process that runs {@code serve}.
     *
     * @param dataFolder used unless the variables name one
     */
    public static Map<String, String> variables(Path dataFolder, Map<String, String> variables) {
        Map<String, String> all = complete(variables, ConfigKey::environmentVariable);
        all.putIfAbsent("RTM_DATA_DIR", dataFolder.toString());
        putSecretIfAbsent(all, "RTM_MANAGEMENT_TOKEN", MANAGEMENT_TOKEN);
        putSecretIfAbsent(all, "RTM_CLUSTER_SECRET", CLUSTER_SECRET);
        return all;
    }

    /**
     * Like {@link #variables}, for a build that may be an earlier release, which would refuse a setting that it does not know.
     *
     * @param classPath the build's jar, or the entries of its class path
     */
    public static Map<String, String> variablesOfBuild(
            List<Path> classPath, Path dataFolder, Map<String, String> variables) throws IOException {
        Map<String, String> all = variables(dataFolder, variables);
        String known = settingsFileOf(classPath);
        Stream.of(ConfigKey.HTTP_DEMO, ConfigKey.CLUSTER_INIT_BEFORE)
                .filter(key -> !known.contains("\n  " + key.settingName() + ":"))
                .forEach(key -> all.remove(key.environmentVariable()));
        return all;
    }

    private static String settingsFileOf(List<Path> classPath) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath) {
            urls.add(entry.toUri().toURL());
        }
        try (URLClassLoader build = new URLClassLoader(urls.toArray(URL[]::new), null);
                InputStream file = build.getResourceAsStream("conf/rtm-locks.yaml")) {
            return new String(
                    Objects.requireNonNull(file, "not a build: " + classPath).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void putSecretIfAbsent(Map<String, String> variables, String name, String secret) {
        if (!variables.containsKey(name + "_FILE")) {
            variables.putIfAbsent(name, secret);
        }
    }

    private static Map<String, String> complete(Map<String, String> own, Function<ConfigKey, String> nameOf) {
        Map<ConfigKey, String> usual = new EnumMap<>(ConfigKey.class);
        usual.put(ConfigKey.AUTH_MODE, "none");
        usual.put(ConfigKey.HTTP_DEMO, "true");
        usual.put(
                ConfigKey.CLUSTER_INIT_BEFORE,
                Instant.now().plusSeconds(INIT_WITHIN_SECONDS).toString());
        if ("jwt".equals(own.get(nameOf.apply(ConfigKey.AUTH_MODE)))) {
            usual.put(ConfigKey.AUTH_DEFAULT_ALLOW, "*=*");
            usual.put(ConfigKey.AUTH_TOKEN_LIFE_MAX_SECONDS, "0");
        }
        Map<String, String> all = new HashMap<>(own);
        usual.forEach((key, value) -> all.putIfAbsent(nameOf.apply(key), value));
        return all;
    }
}
