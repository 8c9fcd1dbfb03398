// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import io.rtmlocks.harness.Tags;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The signal of a grant aborts when the lock may be lost, and the page reconnects after any failure. */
@Tag(Tags.BROWSER)
class GrantSignalTest {

    private static final String LOGIN_SCRIPT = """
            async (userId) => {
              const { default: RTM } = await import("/sdk/rtm-locks.js");
              globalThis.where = { channel: "c", channelType: 1, lockName: "l" };
              globalThis.rtm = new RTM({ userId });
              await rtm.login();
              await rtm.subscribe("c", { withLock: true });
              await rtm.lock.setLock({ ...where, ttl: 1, ifExists: "keep" });
            }
            """;

    @Test
    void frozenPage_seesLostGrantBeforeItsCodeRuns() {
        try (DemoPages pages = new DemoPages("session.heartbeatMs", "1000");
                FreezablePage alice = new FreezablePage(pages.url("/sdk/package.json"))) {
            Page bob = pages.openBlankPage();
            alice.evaluate("(" + LOGIN_SCRIPT + ")('alice')");
            bob.evaluate(LOGIN_SCRIPT, "bob");
            alice.evaluate("""
                    rtm.lock.acquireLock(where).then((grant) => {
                      globalThis.looks = [];
                      setInterval(() => looks.push({ at: Date.now(), trusts: grant.validForMs() > 0, aborted: grant.signal.aborted }), 5);
                    })
                    """);
            alice.awaitCondition("looks.length > 5");
            alice.awaitCondition("looks.every(({ trusts, aborted }) => trusts && !aborted)");

            alice.freeze();
            double takenAt = (Double) bob.evaluate("""
                    async () => {
                      await rtm.lock.acquireLock({ ...where, retry: true });
                      const takenAt = Date.now();
                      while (Date.now() < takenAt + 1500) await new Promise((next) => setTimeout(next, 50));
                      return takenAt + 0.5;
                    }
                    """);
            alice.unfreeze();

            String looksAfterLoss = "looks.filter(({ at }) => at > %s)".formatted(Double.toString(takenAt));
            alice.awaitCondition(looksAfterLoss + ".length > 5");
            assertThat(alice.evaluate(looksAfterLoss + "[0].at").getAsDouble())
                    .as("it was frozen")
                    .isGreaterThan(takenAt + 1400);
            assertThat(alice.evaluate(looksAfterLoss + ".filter(({ trusts, aborted }) => trusts || !aborted).length")
                            .getAsInt())
                    .isZero();
        }
    }

    /** Safari tells a page nothing before it freezes, and answers pings for it. */
    @Test
    void pageFrozenWithoutNotice_lockGoesToTheNextPage() {
        try (DemoPages pages = new DemoPages(
                        "lock.ttlMinSeconds", "1", "session.heartbeatMs", "200", "session.offlineAfterMs", "1000");
                FreezablePage alice = new FreezablePage(pages.url("/sdk/package.json"))) {
            alice.evaluate("addEventListener('freeze', (event) => event.stopImmediatePropagation(), true)");
            alice.evaluate("void Object.defineProperty(document, 'visibilityState', { value: 'hidden' })");
            alice.evaluate("(" + LOGIN_SCRIPT + ")('alice')");
            alice.evaluate("rtm.lock.acquireLock(where).then((grant) => void (globalThis.grant = grant))");
            Page bob = pages.openBlankPage();
            bob.evaluate(LOGIN_SCRIPT, "bob");

            alice.freeze();

            assertThat(bob.evaluate("() => rtm.lock.acquireLock({ ...where, retry: true }).then(({ owner }) => owner)"))
                    .isEqualTo("bob");
            alice.unfreeze();
            alice.awaitCondition("grant.signal.aborted");
        }
    }

    @Test
    void repeatedReconnects_loseNoReplyAndNoLock() {
        try (DemoPages pages = new DemoPages("limits.acquirePerSecond", "0", "limits.opsPerSecond", "0")) {
            Page page = pages.openBlankPage();
            page.evaluate("""
                    () => {
                      const sockets = new Set();
                      globalThis.WebSocket = class extends WebSocket {
                        constructor(...how) {
                          super(...how);
                          sockets.add(this);
                          this.addEventListener("close", () => sockets.delete(this));
                        }
                      };
                      globalThis.cutAll = () => { for (const socket of sockets) socket.close(4000); };
                    }
                    """);
            page.evaluate(LOGIN_SCRIPT, "alice");

            Object result = page.evaluate("""
                    async () => {
                      const { sessionId } = rtm;
                      const keeper = { ...where, lockName: "kept" };
                      await rtm.lock.setLock({ ...keeper, ttl: 30 });
                      const kept = await rtm.lock.acquireLock(keeper);
                      let cuts = 0;
                      rtm.addEventListener("linkState", ({ currentState }) => {
                        if (currentState === "CONNECTED" && cuts++ < 15) setTimeout(cutAll, 5 * cuts);
                      });
                      cutAll();
                      let done = 0;
                      let last = 0;
                      let grown = true;
                      while (cuts < 15 || done < 25) {
                        const { fencingToken } = await rtm.lock.acquireLock({ ...where, retry: true });
                        grown &&= fencingToken > last;
                        last = fencingToken;
                        await rtm.lock.releaseLock(where);
                        done++;
                      }
                      const { locks } = await rtm.lock.getLock(where);
                      const byName = Object.fromEntries(locks.map((lock) => [lock.lockName, lock]));
                      return {
                        grown,
                        free: byName.l.owner === "",
                        kept: byName.kept.fencingToken === kept.fencingToken && !kept.signal.aborted,
                        same: rtm.sessionId === sessionId,
                      };
                    }
                    """);

            assertThat(result).isEqualTo(Map.of("grown", true, "free", true, "kept", true, "same", true));
        }
    }
}
