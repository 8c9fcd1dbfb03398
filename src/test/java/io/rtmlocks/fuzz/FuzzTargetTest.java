// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.fuzz;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The inputs from which {@link CoverageFuzzSuite} starts are served or refused. Add what it finds to the examples of its target. */
class FuzzTargetTest {

    @AfterAll
    static void stop() {
        RawConnections.stopNode();
    }

    @ParameterizedTest
    @EnumSource(FuzzTarget.class)
    void examples_areServedOrRefused(FuzzTarget target) {
        for (byte[] input : target.examples()) {
            assertThatCode(() -> target.run(input))
                    .as(new String(input, StandardCharsets.ISO_8859_1).replace("%", "%%"))
                    .doesNotThrowAnyException();
        }
    }
}
