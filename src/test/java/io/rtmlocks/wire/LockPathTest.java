// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** CHANNEL/LOCK names exactly one lock, whatever characters the names have. */
class LockPathTest {

    @ParameterizedTest
    @CsvSource({
        "nightly/backup, nightly, backup",
        "docs\\/2024/plan, docs/2024, plan",
        "docs/2024\\/plan, docs, 2024/plan",
        "c:\\\\temp/a, c:\\temp, a",
        "a/b\\, a, b\\"
    })
    void path_givesBothNames(String path, String channel, String lockName) {
        assertThat(LockPath.names(path)).containsExactly(channel, lockName);
    }

    @ParameterizedTest
    @CsvSource({
        "backup, use CHANNEL/LOCK",
        "/backup, neither channel nor channel/lock",
        "nightly/, neither channel nor channel/lock",
        "docs/2024/plan, more than one slash",
        "homes/CORP\\alice, write a backslash inside a name as \\\\",
        "\\\\server\\share/plan, has a single backslash",
        "room/_admin, is reserved"
    })
    void invalidPath_isExplained(String path, String problem) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LockPath.names(path))
                .withMessageContaining(problem);
    }
}
