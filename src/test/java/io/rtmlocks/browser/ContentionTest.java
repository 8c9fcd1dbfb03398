// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import io.rtmlocks.harness.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pages in real browsers contend for a lock, and each sees what the others do. */
@Tag(Tags.BROWSER)
class ContentionTest {

    @Test
    void threePages_areGrantedInQueueOrder_andSeeEachOthersEvents() {
        try (DemoPages pages = new DemoPages()) {
            DemoPage first = pages.openDemo("alice");
            DemoPage second = pages.openDemo("bob", "dave");
            DemoPage third = pages.openDemo("carol");

            first.click("alice", "Acquire");
            first.expectText("alice", "Holds document");
            second.expectText("bob", "alice got document");
            second.click("bob", "Acquire");
            second.expectText("bob", "(-14007)");

            second.click("bob", "Wait in line");
            second.expectText("bob", "1st of 1 in line");
            assertThat(first.lockCard("document").getByRole(AriaRole.LISTITEM)).containsText("bob");
            third.click("carol", "Wait in line");
            third.expectText("carol", "2nd of 2 in line");
            second.click("dave", "Wait in line");
            second.expectText("dave", "3rd of 3 in line");
            second.expectText("bob", "1st of 3 in line");

            second.click("bob", "Leave the line");
            second.expectText("bob", "left the queue");
            third.expectText("carol", "1st of 2 in line");

            first.click("alice", "Release");
            third.expectText("carol", "Holds document");
            first.expectText("alice", "carol got document");
            first.expectLockText("document", "Held by carol");
            first.click("alice", "Revoke");
            third.expectText("carol", "lost document (revoked)");
            second.expectText("dave", "Holds document");
            third.expectText("carol", "dave got document");
        }
    }
}
