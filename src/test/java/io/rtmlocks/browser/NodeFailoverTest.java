// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.DevCluster;
import io.rtmlocks.Tags;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Users of the demo connect to several nodes, switch nodes with their locks, and reconnect elsewhere when their node
 * fails.
 */
@Tag(Tags.BROWSER)
class NodeFailoverTest {

    private static final Pattern AT_ANOTHER_NODE = Pattern.compile("online at node-[23]");

    private static DevCluster cluster;

    @BeforeAll
    static void start() {
        Browsers.chromium();
        cluster = new DevCluster();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void ownerMovingToAnotherNode_keepsItsLock() {
        try (DemoPages pages = new DemoPages(cluster)) {
            DemoPage page = pages.openClusterDemo("alice", "bob");
            awaitOnlineClients(3);
            page.click("alice", "Acquire");
            page.expectText("alice", "Holds document");
            String token = page.fencingTokenOf("document");
            page.click("bob", "Wait in line");
            page.expectText("bob", "1st of 1 in line");

            page.reachNode("alice", "node-2");
            page.expectText("alice", "Holds document");
            awaitOnlineClients(3);
            page.expectLockText("document", "Online: no time limit.");
            assertThat(page.fencingTokenOf("document")).isEqualTo(token);
            assertThat(page.events("bob"))
                    .hasText(new String[] {"alice got document", "document was set", "sees all locks"});

            page.click("alice", "Release");
            page.expectText("bob", "Holds document");
            page.expectText("alice", "bob got document");
        }
    }

    @Test
    void waiterMovingToAnotherNode_keepsItsPlace() {
        try (DemoPages pages = new DemoPages(cluster)) {
            DemoPage page = pages.openClusterDemo("alice", "bob", "carol");
            page.click("alice", "Acquire");
            page.expectText("alice", "Holds document");
            page.click("bob", "Wait in line");
            page.expectText("bob", "1st of 1 in line");
            page.click("carol", "Wait in line");
            page.expectText("carol", "2nd of 2 in line");

            page.reachNode("bob", "node-3");
            page.expectText("bob", "1st of 2 in line");
            page.reachNode("bob", "node-1");
            awaitOnlineClients(4);

            page.click("alice", "Release");
            page.expectText("bob", "Holds document");
            page.expectText("carol", "1st of 1 in line");
            assertThat(page.events("carol").first()).containsText("bob got document");
        }
    }

    @Test
    void clientsOfStoppedNode_keepLocksAndPlacesAtAnother() {
        try (DevCluster stoppingCluster = new DevCluster();
                DemoPages pages = new DemoPages(stoppingCluster)) {
            DemoPage page = pages.openClusterDemo("alice", "bob", "carol", "dave");
            page.click("alice", "Acquire");
            page.expectText("alice", "Holds document");
            String token = page.fencingTokenOf("document");
            page.click("dave", "Wait in line");
            page.expectText("dave", "1st of 1 in line");
            page.click("bob", "Wait in line");
            page.expectText("bob", "2nd of 2 in line");

            stoppingCluster.stop(0);

            assertThat(page.userPane("alice")).containsText(AT_ANOTHER_NODE);
            assertThat(page.userPane("dave")).containsText(AT_ANOTHER_NODE);
            page.expectText("alice", "Holds document");
            page.click("alice", "List");
            page.expectText("alice", "getLock done");
            assertThat(page.fencingTokenOf("document")).isEqualTo(token);
            page.click("alice", "Release");
            page.expectText("dave", "Holds document");
            page.expectText("bob", "1st of 1 in line");
            page.expectLockText("document", "Held by dave");

            page.click("carol", "Reload");
            page.expectText("carol", "no answer, closed");
            assertThat(page.button("carol", "Open tab")).isEnabled();
        }
    }

    /** Counts the users and the board on all nodes, because a busy machine may move any of them. A move leaves no session behind. */
    private static void awaitOnlineClients(int count) {
        Awaitility.await().untilAsserted(() -> assertThat(onlineClients()).isEqualTo(count));
    }

    private static int onlineClients() {
        return IntStream.range(0, DevCluster.NODES).map(cluster::onlineClients).sum();
    }
}
