// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.ConfigKey;
import io.rtmlocks.lock.model.TableLimits;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Operators see which settings differ between nodes. */
class AgreedSettingsTest {

    private static final JsonObject USUAL = new JsonObject(ConfigKey.agreedSettings(TableLimits.STANDARD));

    @Test
    void equalSettings_haveNoDifference() {
        assertThat(ClusterView.differentSettings(Map.of("n0", USUAL, "n1", USUAL.copy())))
                .isEmpty();
    }

    @Test
    void differentSetting_isShownWithTheValueOfEachNode() {
        JsonObject changed = USUAL.copy().put("limits.locksPerChannel", 5);

        assertThat(ClusterView.differentSettings(Map.of("n0", USUAL, "n1", changed, "n2", USUAL)))
                .containsExactly("limits.locksPerChannel differs: 2000 on n0, 5 on n1, 2000 on n2");
    }
}
