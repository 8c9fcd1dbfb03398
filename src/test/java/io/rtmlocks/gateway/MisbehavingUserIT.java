// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSize;
import io.rtmlocks.telemetry.UnexpectedFailures;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The {@link MisbehaviourScenario} with real nodes, each with two gateways, over WebSockets and HTTP. */
@Tag(Tags.SLOW)
class MisbehavingUserIT {

    private static final int NODES = 3;
    private static final int TURNS = TestSize.of(100, 200, 1_500);

    @Test
    void userMisbehaves_othersAreServed_andNothingThrows() {
        long failuresBefore = UnexpectedFailures.count();
        SplittableRandom random = new SplittableRandom(Seeds.ONE.chooseFirst());
        try (RunningCluster cluster = RunningCluster.of(NODES, MisbehaviourScenario.settings("http.threads", "2"))) {
            Supplier<TestClient> connector = () -> random.nextInt(4) == 0
                    ? cluster.connectOverHttp(random.nextInt(NODES), random.nextInt(NODES))
                    : cluster.connect(random.nextInt(NODES));
            MisbehaviourScenario scenario = new MisbehaviourScenario(
                    connector, request -> cluster.send(random.nextInt(NODES), request), random::nextInt);

            for (int turn = 0; turn < TURNS; turn++) {
                scenario.takeTurn();
            }
            scenario.finish();

            assertThat(scenario.mallory().counts())
                    .containsKeys("sessions", "resumes", "leases", "invented connections");
            assertThat(UnexpectedFailures.count()).isEqualTo(failuresBefore);
        }
    }
}
