// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.node.admin.AdminNode.Totals;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ActivityTest {

    private final Activity activity = new Activity();

    private static List<Long> values(List<JsonObject> samples, String field) {
        return samples.stream().map(each -> each.getLong(field)).toList();
    }

    @Test
    void samplesOfNodes_areSummedForEachInterval() {
        activity.add(11_000, new Totals(1, 5, 0, 0));
        activity.add(20_400, new Totals(2, 8, 1, 300));
        activity.add(29_000, new Totals(9, 9, 9, 900));
        activity.add(30_100, new Totals(3, 10, 1, 300));
        Activity other = new Activity();
        other.add(20_900, new Totals(0, 0, 0, 0));
        other.add(30_900, new Totals(4, 7, 2, 50));

        List<JsonObject> sum = Activity.sum(Stream.concat(other.samples().stream(), activity.samples().stream()));

        assertThat(values(sum, "at")).containsExactly(20_000L, 30_000L);
        assertThat(values(sum, "connections")).containsExactly(2L, 7L);
        assertThat(values(sum, "grants")).containsExactly(3L, 9L);
        assertThat(values(sum, "waits")).containsExactly(1L, 2L);
        assertThat(values(sum, "waitMs")).containsExactly(300L, 50L);
    }

    @Test
    void tenMinutesAreKept_andAClockThatGoesBackRepeatsNoInterval() {
        for (int i = 1; i <= 100; i++) {
            activity.add(i * 10_000L, new Totals(i, i, 0, 0));
        }
        assertThat(values(activity.samples(), "at")).hasSize(60).endsWith(1_000_000L);

        activity.add(980_000, new Totals(0, 100, 0, 0));
        assertThat(values(activity.samples(), "at")).doesNotHaveDuplicates().endsWith(970_000L, 980_000L);
    }
}
