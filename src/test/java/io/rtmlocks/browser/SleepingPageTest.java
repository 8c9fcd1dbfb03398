// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import io.rtmlocks.harness.Tags;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A suspended page blocks nobody, neither in the back/forward cache nor frozen in the background. */
@Tag(Tags.BROWSER)
class SleepingPageTest {

    private static final String LOGIN_SCRIPT = """
            async (userId) => {
              const { default: RTM } = await import("/sdk/rtm-locks.js");
              globalThis.held = { channel: "c", lockName: "held", create: true, ttl: 1 };
              globalThis.awaited = { channel: "c", lockName: "awaited", create: true, ttl: 300 };
              globalThis.lost = [];
              globalThis.rtm = new RTM({ userId });
              rtm.addEventListener("lockLost", ({ lockName }) => lost.push(lockName));
              await rtm.login();
            }
            """;

    /** A silent page outlasts the test, so its locks pass on only if it says that it goes to sleep. */
    private static DemoPages openPages() {
        return new DemoPages("lock.ttlMinSeconds", "1", "session.offlineAfterMs", "300000");
    }

    /** Alice holds one lock and waits for the other, which Bob holds. */
    private static void letAliceHoldAndWait(FreezablePage alice, Page bob) {
        alice.evaluate("(" + LOGIN_SCRIPT + ")('alice')");
        bob.evaluate(LOGIN_SCRIPT, "bob");
        bob.evaluate("async () => { globalThis.grant = await rtm.lock.acquireLock(awaited); }");
        alice.evaluate("rtm.lock.acquireLock(held).then(() => {})");
        alice.evaluate(
                "void rtm.lock.acquireLock({ ...awaited, retry: true }).then(() => { globalThis.granted = true; })");
    }

    /**
     * Expects that both locks pass to a third user, who asks after Alice. That can take 30 s: the grace period of a page that leaves grows
     * with the time that it took to log in.
     */
    private static void expectBothPassOn(Page bob) {
        Object owners = bob.evaluate("""
                async () => {
                  const { default: RTM } = await import("/sdk/rtm-locks.js");
                  const carol = new RTM({ userId: "carol" });
                  await carol.login();
                  const wish = { retry: true, timeoutMs: 60000 };
                  const both = [held, awaited].map((lock) => carol.lock.acquireLock({ ...lock, ...wish }));
                  await both[0];
                  await rtm.lock.releaseLock(grant);
                  const owners = (await Promise.all(both)).map(({ owner }) => owner);
                  await carol.logout();
                  return owners;
                }
                """);
        assertThat(owners).isEqualTo(List.of("carol", "carol"));
    }

    @Test
    void pageInBackForwardCache_leavesLocksAndQueues_andLogsInWhenItIsBack() {
        try (Browser browser = Browsers.newChromiumWithPageCache();
                DemoPages pages = openPages();
                FreezablePage alice = new FreezablePage(browser, pages.url("/sdk/package.json"))) {
            Page bob = pages.openBlankPage();
            letAliceHoldAndWait(alice, bob);

            alice.evaluate("void (location.href = '/sdk/rtm-locks.d.ts')");
            alice.awaitCondition("location.pathname.endsWith('.d.ts')");
            expectBothPassOn(bob);

            alice.evaluate("setTimeout(() => history.back())");
            alice.awaitCondition("location.pathname.endsWith('.json')");
            assertThat(alice.evaluate("typeof rtm").getAsString())
                    .as("it comes from the cache")
                    .isEqualTo("object");
            alice.awaitCondition("rtm.linkState === 'CONNECTED' && lost.join() === 'held' && globalThis.granted");
        }
    }

    @Test
    void pageFrozenInBackground_isOffline() {
        try (DemoPages pages = openPages();
                FreezablePage alice = new FreezablePage(pages.url("/sdk/package.json"))) {
            Page bob = pages.openBlankPage();
            letAliceHoldAndWait(alice, bob);

            alice.freeze();
            expectBothPassOn(bob);

            alice.unfreeze();
            alice.awaitCondition("rtm.linkState === 'CONNECTED' && lost.join() === 'held'");
        }
    }
}
