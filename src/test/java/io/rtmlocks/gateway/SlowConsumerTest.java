// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that reads slowly gets a snapshot for the events that it missed, and does not slow down others (protocol/channels.md). */
@Tag(Tags.SLOW)
class SlowConsumerTest {

    private static final int VALUE_LENGTH = 15_000;

    private final RunningNode node = RunningNode.withoutRateLimits();
    private final TestClient alice = node.login("alice");

    @AfterEach
    void stop() {
        node.close();
    }

    /** More than the buffers of the network hold. */
    private void sendManyLargeEvents() {
        for (int i = 0; i < 1_500; i++) {
            alice.callSuccessfully(
                    "setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", i + "x".repeat(VALUE_LENGTH)));
        }
    }

    @Test
    void slowSubscriber_getsANewSnapshotAndOthersGetEveryEvent() {
        TestClient slow = node.login("slow");
        TestClient quick = node.login("quick");
        slow.subscribe("withStorage", true);
        quick.subscribe("withStorage", true);
        slow.pauseReading();
        alice.callLock("setLock", "l");
        sendManyLargeEvents();
        alice.callLock("acquireLock", "l");
        long last = alice.callSuccessfully("getLock", "channel", "c").getLong("seq");
        quick.lockEvent("ACQUIRED");
        for (long revision = 1; revision <= 1_500; revision++) {
            assertThat(quick.storageEvent("UPDATE").getLong("majorRevision")).isEqualTo(revision);
        }
        slow.resumeReading();
        JsonObject fresh = slow.lockEvent("SNAPSHOT");
        assertThat(fresh.getLong("seq")).isEqualTo(last);
        assertThat(fresh.getJsonArray("snapshot").getJsonObject(0).getString("owner"))
                .isEqualTo("alice");
        slow.storageEvent("SNAPSHOT");
        slow.take(
                "the last state",
                frame -> "storage".equals(frame.getString("event")) && frame.getLong("majorRevision") == 1_500);
        assertThat(slow.received().stream()
                        .filter(frame -> "UPDATE".equals(frame.getString("eventType")))
                        .count())
                .isLessThan(1_500);
        alice.callLock("releaseLock", "l");
        assertThat(slow.lockEvent("RELEASED").getLong("seq")).isEqualTo(last + 1);
    }

    /** Replies are queued. Over the limit the connection is closed, and the session can be resumed. */
    @Test
    void unreadReplies_closeTheConnection1013() {
        alice.callSuccessfully(
                "setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", "x".repeat(VALUE_LENGTH)));
        TestClient slow = node.login("slow");
        slow.callLock("acquireLock", "l", "create", true);
        slow.pauseReading();
        // The client keeps asking, because silence would also make it count as offline.
        alice.awaitLock("l", lock -> {
            boolean isOnline = lock.getBoolean("ownerOnline");
            for (int i = 0; isOnline && i < 200; i++) {
                slow.send("getChannelMetadata", "channel", "c");
            }
            return !isOnline;
        });
        slow.resumeReading();
        assertThat(slow.closeCode()).isIn(1013, 1006);
        TestClient resumed = node.resume("slow", slow);
        assertThat(resumed.loginReply.getJsonArray("held")).hasSize(1);
    }

    @Test
    void slowSubscribers_othersGoOn() {
        for (int i = 0; i < 5; i++) {
            TestClient slow = node.login("slow" + i);
            slow.subscribe("withStorage", true);
            slow.pauseReading();
        }
        sendManyLargeEvents();
        TestClient bob = node.login("bob");
        bob.subscribe();
        for (int i = 0; i < 100; i++) {
            bob.callLock("acquireLock", "l", "create", true);
            bob.callLock("releaseLock", "l");
        }
        for (int i = 0; i < 100; i++) {
            bob.lockEvent("ACQUIRED");
        }
    }
}
