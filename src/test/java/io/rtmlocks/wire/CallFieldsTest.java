// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallFieldsTest {

    private static CallFields readItemWith(String member) throws BadFrameException {
        String body = "{\"data\":[{\"key\":\"k\",\"value\":\"v\",\"" + member + "\":1}]}";
        return CallFields.read(body, List.of(RequestFields.DATA), Map.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"revision", "updated", "authorUid", "reviewer"})
    void itemWithAnotherMember_isAccepted(String member) throws BadFrameException {
        assertThat(readItemWith(member).has(RequestFields.DATA)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"revison", "revsion", "Revision", "rev", "expectedRevision"})
    void itemWithAMisspeltRevision_isRefused(String member) {
        assertThatThrownBy(() -> readItemWith(member))
                .isInstanceOfSatisfying(
                        BadFrameException.class,
                        error -> assertThat(error.reason()).contains("'" + member + "'"));
    }
}
