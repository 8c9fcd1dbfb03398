// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** {@link ConfigKey} has the default of each setting. To change one, change it there, then in the files that these tests name. */
class DefaultsTest {
    private static final Pattern CLIENT_SETTING = Pattern.compile("(limits|session|lock)\\..*|http\\.frameBytesMax");

    @Test
    void shippedConfiguration_hasEverySettingWithItsDefault() {
        List<String> problems = new ArrayList<>();
        Map<String, String> inFile =
                ConfigFile.read(Path.of("conf/rtm-locks.yaml"), new WebhookSettings(problems), problems)
                        .entrySet()
                        .stream()
                        .collect(toMap(
                                each -> each.getKey().path(),
                                each -> each.getValue().text()));

        assertThat(problems).isEmpty();
        assertThat(inFile).isEqualTo(defaults(path -> true));
    }

    @Test
    void protocol_hasEveryLimitOfClientsWithItsDefault() throws IOException {
        assertThat(defaultsIn(
                        "src/docs/reference/protocol/limits.md",
                        "\\| (?<value>[0-9]*)(derived)? \\| `(?<path>(limits|session|lock|http)\\.\\w+)` \\|"))
                .isEqualTo(defaults(CLIENT_SETTING.asMatchPredicate()));
    }

    private static Map<String, String> defaults(Predicate<String> filter) {
        return Arrays.stream(ConfigKey.values())
                .filter(key -> filter.test(key.path()))
                .collect(toMap(ConfigKey::path, ConfigKey::defaultValue));
    }

    /** @param setting with the groups {@code path} and {@code value} */
    private static Map<String, String> defaultsIn(String file, String setting) throws IOException {
        Map<String, String> found = new TreeMap<>();
        Matcher settings = Pattern.compile(setting).matcher(Files.readString(Path.of(file)));
        while (settings.find()) {
            String earlier =
                    found.put(settings.group("path"), settings.group("value").replace("_", ""));
            assertThat(earlier).as(settings.group("path") + " is there twice").isNull();
        }
        return found;
    }
}
