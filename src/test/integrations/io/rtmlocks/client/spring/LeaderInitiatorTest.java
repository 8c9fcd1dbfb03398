// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.NetworkLine;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Two processes elect a leader with Spring Integration: whatever happens to the first one, it learns that the second one leads. */
class LeaderInitiatorTest {
    private static final String[] SHORT_TIMES = {
        "lock.ttlMinSeconds", "1",
        "lock.ttlDefaultSeconds", "3",
        "session.heartbeatMs", "200",
        "session.offlineAfterMs", "3000"
    };

    /** One process with its candidate, and the line to the node. */
    private final class Member implements AutoCloseable {
        private final Vertx vertx = Vertx.vertx();
        private final NetworkLine line;
        private final LocksClient client;
        private final LockRegistryLeaderInitiator initiator;
        private volatile long token;

        Member(String name) throws Exception {
            line = NetworkLine.open(vertx, node.port(), 0);
            client = LocksClient.connect("ws://127.0.0.1:" + line.port(), name, null);
            RtmLockRegistry registry = new RtmLockRegistry(client, "c");
            DefaultCandidate candidate = new DefaultCandidate(name, "boss") {
                @Override
                public void onGranted(Context context) {
                    token = registry.grant("boss").map(Grant::token).orElse(0L);
                    news.add(name + " leads");
                }

                @Override
                public void onRevoked(Context context) {
                    news.add(name + " follows");
                }
            };
            initiator = new LockRegistryLeaderInitiator(registry, candidate);
            initiator.setHeartBeatMillis(50);
            initiator.start();
        }

        boolean isLeader() {
            return initiator.getContext().isLeader();
        }

        @Override
        public void close() throws Exception {
            initiator.destroy();
            client.close();
            vertx.close();
        }
    }

    private RunningNode node = RunningNode.withoutRateLimits(SHORT_TIMES);
    private final List<String> news = Collections.synchronizedList(new ArrayList<>());
    private Member first;
    private Member second;

    @BeforeEach
    void elect() throws Exception {
        first = new Member("first");
        eventually(() -> assertThat(news).containsExactly("first leads"));
        second = new Member("second");
    }

    @AfterEach
    void close() throws Exception {
        first.close();
        second.close();
        node.close();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(assertion);
    }

    /** One of the two leads, and each of them can lead after the other. */
    private void assertThatTheElectionGoesOn() {
        eventually(() -> assertThat(first.isLeader() ^ second.isLeader()).isTrue());
        Member leader = first.isLeader() ? first : second;
        Member follower = first.isLeader() ? second : first;
        leader.initiator.stop();
        eventually(() -> assertThat(follower.isLeader()).isTrue());
        eventually(() -> assertThat(follower.token).isGreaterThan(leader.token));
        leader.initiator.start();
        follower.initiator.stop();
        eventually(() -> assertThat(leader.isLeader()).isTrue());
        eventually(() -> assertThat(leader.token).isGreaterThan(follower.token));
    }

    @Test
    void revokedLock_endsTheLeadership() {
        node.login("admin").callLock("revokeLock", "boss");
        eventually(() -> assertThat(news).contains("first follows"));
        assertThatTheElectionGoesOn();
    }

    @Test
    @Tag(Tags.SLOW)
    void cutLine_movesTheLeadership_afterTheFirstHasGivenItUp() {
        first.line.disconnect();
        eventually(() -> assertThat(news).contains("second leads"));
        assertThat(second.isLeader()).isTrue();
        assertThat(news).containsExactly("first leads", "first follows", "second leads");
        first.line.restore();
        assertThatTheElectionGoesOn();
    }

    @Test
    @Tag(Tags.SLOW)
    void silentLine_endsTheLeadership_beforeAnybodyElseLeads() {
        first.line.fallSilent();
        eventually(() -> assertThat(news).hasSizeGreaterThan(2));
        assertThat(news).startsWith("first leads", "first follows");
        first.line.restore();
        assertThatTheElectionGoesOn();
    }

    /** It has no data, so it has forgotten the leader. */
    @Test
    @Tag(Tags.SLOW)
    void restartedNode_hasOneLeader() {
        int port = node.port();
        node.close();
        List<String> settings = new ArrayList<>(List.of(SHORT_TIMES));
        settings.addAll(List.of("http.port", String.valueOf(port)));
        node = RunningNode.withoutRateLimits(settings.toArray(String[]::new));
        eventually(() -> assertThat(news).contains("first follows"));
        assertThatTheElectionGoesOn();
    }

    /** The process wakes up in the belief that it leads. */
    @Test
    @Tag(Tags.SLOW)
    void pausedProcess_learnsThatItDoesNotLead() throws Exception {
        // The follower stops first, or it could take the lock that the leader releases.
        second.initiator.stop();
        first.initiator.stop();
        eventually(() -> assertThat(news).endsWith("first follows"));
        news.clear();
        Process program = new ProcessBuilder(
                        PackagedJar.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LeaderProgram.class.getName(),
                        "ws://127.0.0.1:" + node.port(),
                        "boss")
                .start();
        try (BufferedReader output = program.inputReader()) {
            assertThat(output.readLine()).isEqualTo("leads");
            second.initiator.start();
            signal("STOP", program);
            eventually(() -> assertThat(news).containsExactly("second leads"));
            signal("CONT", program);
            assertThat(output.readLine()).isEqualTo("follows");
            assertThat(second.isLeader()).isTrue();
        } finally {
            program.destroyForcibly();
        }
    }

    private static void signal(String name, Process process) throws Exception {
        new ProcessBuilder("kill", "-" + name, String.valueOf(process.pid()))
                .start()
                .waitFor();
    }
}
