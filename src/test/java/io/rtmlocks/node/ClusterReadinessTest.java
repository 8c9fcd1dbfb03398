// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rtmlocks.ops.Readiness;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A member of a cluster reports at once why it is not ready, and logs the reason if it stays not ready. */
class ClusterReadinessTest {

    private static final long INTERVAL_MILLIS = 250;
    private static final Set<String> NODES = Set.of("b", "a");
    private static final ClusterReadiness.Observation HEALTHY =
            new ClusterReadiness.Observation(true, true, NODES, Set.of(), true, true, 0, "");
    private static final ClusterReadiness.Observation WITHOUT_QUORUM =
            new ClusterReadiness.Observation(false, true, NODES, Set.of(), true, true, 0, "");

    private final ClusterReadiness readiness = new ClusterReadiness();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(ClusterReadiness.class);
    private final ch.qos.logback.classic.Level originalLevel = logger.getLevel();

    @BeforeEach
    void captureLog() {
        log.start();
        logger.setLevel(ch.qos.logback.classic.Level.INFO);
        logger.setAdditive(false);
        logger.addAppender(log);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(log);
        logger.setAdditive(true);
        logger.setLevel(originalLevel);
    }

    @Test
    void unreadyState_hasItsReason() {
        assertThat(reasonOf(readiness, WITHOUT_QUORUM)).isEqualTo("no quorum of nodes is reachable");
        assertThat(reasonOf(
                        readiness,
                        new ClusterReadiness.Observation(
                                false, true, Set.of("a"), Set.of("c", "b"), true, true, 3, "")))
                .isEqualTo("no quorum of nodes is reachable; missing: [b, c]. "
                        + "Start them. If their disks are lost, start them with empty folders, or use data restore");
        assertThat(reasonOf(
                        readiness, new ClusterReadiness.Observation(true, true, NODES, Set.of(), false, true, 0, "")))
                .isEqualTo("waiting for the other nodes; present so far: [a, b]");
        assertThat(reasonOf(
                        readiness, new ClusterReadiness.Observation(true, true, NODES, Set.of(), true, false, 0, "")))
                .isEqualTo("catching up with the other nodes");
        assertThat(reasonOf(
                        readiness, new ClusterReadiness.Observation(true, true, NODES, Set.of(), true, true, 3, "")))
                .isEqualTo("3 shards have no leader");
        assertThat(reasonOf(
                        readiness, new ClusterReadiness.Observation(true, false, NODES, Set.of(), true, true, 0, "")))
                .isEqualTo("the disk with data.dir is not responding");
        assertThat(readiness.evaluate(HEALTHY, INTERVAL_MILLIS)).isEqualTo(Readiness.READY);
    }

    @Test
    void shortUnreadiness_isNotLogged() {
        evaluateFor(WITHOUT_QUORUM, ClusterReadiness.FIRST_LOG_AFTER_MILLIS - INTERVAL_MILLIS);
        evaluateFor(HEALTHY, INTERVAL_MILLIS);
        assertThat(log.list).isEmpty();
    }

    @Test
    void slowStart_doesNotEndWithServingAgain() {
        evaluateFor(WITHOUT_QUORUM, ClusterReadiness.FIRST_LOG_AFTER_MILLIS);
        evaluateFor(HEALTHY, INTERVAL_MILLIS);
        assertThat(logLines()).containsExactly("node-not-ready why=no quorum of nodes is reachable forMs=3000");
    }

    @Test
    void longUnreadiness_isLoggedRepeatedlyAndAtItsEnd() {
        evaluateFor(HEALTHY, INTERVAL_MILLIS);
        evaluateFor(WITHOUT_QUORUM, ClusterReadiness.FIRST_LOG_AFTER_MILLIS + ClusterReadiness.LOG_INTERVAL_MILLIS);
        evaluateFor(HEALTHY, 2 * INTERVAL_MILLIS);
        evaluateFor(WITHOUT_QUORUM, ClusterReadiness.FIRST_LOG_AFTER_MILLIS);

        assertThat(logLines())
                .containsExactly(
                        "node-not-ready why=no quorum of nodes is reachable forMs=3000",
                        "node-not-ready why=no quorum of nodes is reachable forMs=13000",
                        "node-serves-again afterMs=13000",
                        "node-not-ready why=no quorum of nodes is reachable forMs=3000");
    }

    @Test
    void missingNode_isNamedInReadinessAndLoggedOnce() {
        ClusterReadiness.Observation replaced =
                new ClusterReadiness.Observation(true, true, Set.of("a", "c"), Set.of("b"), true, true, 0, "");

        Readiness state = readiness.evaluate(replaced, INTERVAL_MILLIS);
        assertThat(state.isReady()).isTrue();
        assertThat(state.reason()).contains("under-replicated", "[b]");
        evaluateFor(replaced, ClusterReadiness.MISSING_LOG_MILLIS - INTERVAL_MILLIS);
        assertThat(log.list).isEmpty();
        evaluateFor(replaced, 2 * ClusterReadiness.MISSING_LOG_MILLIS);
        assertThat(logLines()).containsExactly("replicas-missing nodes=[b]");
    }

    private void evaluateFor(ClusterReadiness.Observation clusterState, long durationMillis) {
        for (long elapsedMillis = 0; elapsedMillis < durationMillis; elapsedMillis += INTERVAL_MILLIS) {
            readiness.evaluate(clusterState, INTERVAL_MILLIS);
        }
    }

    private static String reasonOf(ClusterReadiness readiness, ClusterReadiness.Observation clusterState) {
        return readiness.evaluate(clusterState, INTERVAL_MILLIS).reason();
    }

    private List<String> logLines() {
        return log.list.stream()
                .map(event -> event.getKeyValuePairs().stream()
                        .map(pair ->
                                pair.key.equals("event") ? String.valueOf(pair.value) : pair.key + '=' + pair.value)
                        .reduce("", (line, field) -> line.isEmpty() ? field : line + ' ' + field))
                .toList();
    }
}
