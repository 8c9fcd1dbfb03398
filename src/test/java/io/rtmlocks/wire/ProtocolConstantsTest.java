// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** The error and close codes on the wire, and the form of frames. */
class ProtocolConstantsTest {
    @Test
    void codes_areUnique() {
        assertThat(Arrays.stream(ErrorCode.values()).map(ErrorCode::number)).doesNotHaveDuplicates();
        assertThat(Arrays.stream(CloseCode.values()).map(CloseCode::number)).doesNotHaveDuplicates();
    }

    @Test
    void closeReasons_fitIntoCloseFrame() {
        for (CloseCode code : CloseCode.values()) {
            assertThat(code.reason().getBytes(StandardCharsets.UTF_8).length).isLessThanOrEqualTo(123);
        }
    }

    @Test
    void everyRejectionKind_hasErrorCode() {
        for (Rejection.Kind kind : Rejection.Kind.values()) {
            assertThat(ErrorCode.of(kind).number()).isNegative();
        }
    }

    @Test
    void storageOperations_useTheirOwnErrorCodes() {
        for (Operation operation : Operation.values()) {
            boolean isStorage = operation.op().endsWith("Metadata");
            assertThat(ErrorCode.OUTCOME_UNKNOWN.forOperation(operation).number())
                    .isEqualTo(isStorage ? -12018 : -14002);
            assertThat(ErrorCode.UNAVAILABLE.forOperation(operation).number()).isEqualTo(isStorage ? -12019 : -14009);
            assertThat(ErrorCode.FORBIDDEN.forOperation(operation).number()).isEqualTo(isStorage ? -12020 : -14010);
            assertThat(ErrorCode.MALFORMED.forOperation(operation).number()).isEqualTo(-10014);
        }
    }

    /** An unpaired surrogate has no UTF-8 form. */
    @Test
    void nonAsciiText_isEscaped() {
        String frame = FrameWriter.event(out -> out.text("x", "ü\u2028\0\"\\" + '\ud800' + "😀"));
        assertThat(frame).isEqualTo("{\"x\":\"\\u00FC\\u2028\\u0000\\\"\\\\\\uFFFD\\uD83D\\uDE00\"}");
    }
}
