// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static io.rtmlocks.node.admin.NodeActions.drainDanger;
import static io.rtmlocks.node.admin.NodeActions.removalDanger;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which drains and removals endanger a cluster. */
class NodeActionsTest {

    private static JsonObject ready(String name) {
        return JsonObject.of("node", name, "answers", true, "serving", true, "whyNeeded", "");
    }

    private static JsonObject down(String name) {
        return JsonObject.of("node", name, "answers", false);
    }

    @Test
    void removal_needsThreeOthersThatRunAndStay() {
        assertThat(removalDanger(List.of(ready("a"), ready("b"), ready("c")))).isEmpty();
        assertThat(removalDanger(List.of(ready("a"), ready("b"), ready("c"), down("d"))))
                .isEmpty();

        assertThat(removalDanger(List.of(ready("a"), ready("b")))).contains("[a, b]");
        assertThat(removalDanger(List.of(ready("a"), ready("b"), down("c")))).contains("[a, b]");
        assertThat(removalDanger(List.of(ready("a"), ready("b"), ready("c").put("leaving", true))))
                .contains("[a, b]");
    }

    @Test
    void drain_needsAnotherServingNode_evenIfTheTargetHasNotHeardOfADrainYet() {
        JsonObject draining = ready("b").put("problems", JsonArray.of(JsonObject.of("condition", "draining")));

        assertThat(drainDanger(ready("a"), List.of(ready("b"), ready("c")))).isEmpty();
        assertThat(drainDanger(ready("a"), List.of(draining, down("c")))).contains("no other node serves");
    }

    @Test
    void drain_needsAStoppableNode() {
        List<JsonObject> others = List.of(ready("b"), ready("c"));

        assertThat(drainDanger(ready("a").put("whyNeeded", "no quorum"), others))
                .isEqualTo("no quorum");
        assertThat(drainDanger(down("a"), others)).contains("unknown");
    }
}
