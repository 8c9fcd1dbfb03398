// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.js;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The long tests of how handles save. {@code .ci/deep saving} runs them. */
class SavingSuite {

    @ParameterizedTest
    @ValueSource(strings = {"save-machine.test.js", "programs/generated-editors.mjs"})
    @Timeout(value = 65, unit = TimeUnit.MINUTES)
    void test_passes(String file) throws Exception {
        NodeRuntime.Outcome outcome = NodeRuntime.run(List.of("--test-reporter=spec", "src/test/js/" + file));
        System.out.print(outcome.output());

        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }
}
