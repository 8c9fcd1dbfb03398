// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import io.rtmlocks.harness.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With the default limits, a page can have a lock for each seat of a hall or each cell of a sheet. */
@Tag(Tags.BROWSER)
class ManyLocksTest {

    private static final int SEATS = 500;
    private static final int CELLS = 1_000;

    private final List<String> warnings = new ArrayList<>();
    private DemoPages pages;

    @BeforeEach
    void start() {
        // A busy machine may need more than the default two seconds for a reload.
        pages = new DemoPages("session.leaveGraceMs", "30000", "lock.ttlDefaultSeconds", "200");
    }

    @AfterEach
    void stop() {
        pages.close();
    }

    private Page open(String userId) {
        Page page = pages.openBlankPage();
        page.onConsoleMessage(message -> warnings.add(message.text()));
        login(page, userId);
        return page;
    }

    private static Object login(Page page, String userId) {
        return page.evaluate("""
                async (userId) => {
                  const { default: RTM } = await import("/sdk/rtm-locks.js");
                  globalThis.rtm = new RTM({ userId });
                  globalThis.names = (count) => Array.from({ length: count }, (_, i) => `place ${i}`);
                  globalThis.seen = new Promise((resolve) => {
                    rtm.addEventListener("lock", ({ snapshot }) => snapshot && resolve(snapshot.length));
                  });
                  const { held } = await rtm.login();
                  return held?.length ?? 0;
                }
                """, userId);
    }

    @Test
    void hall_setsAllSeatsAtPageLoad() {
        Page alice = open("alice");

        alice.evaluate("""
                (count) => Promise.all(names(count).map((lockName) => rtm.lock.setLock({ channel: "hall", lockName, ifExists: "keep" })))
                """, SEATS);
        Page bob = open("bob");

        assertThat(bob.evaluate("() => rtm.subscribe('hall', { withLock: true }).then(() => seen)"))
                .isEqualTo(SEATS);
        assertThat(warnings).isEmpty();
    }

    @Test
    void sheet_holdsAllCellsAcrossReload() {
        Page alice = open("alice");

        alice.evaluate("""
                (count) => Promise.all(names(count).map((lockName) => rtm.lock.acquireLock({ channel: "sheet", lockName, create: true })))
                """, CELLS);
        alice.reload();
        Object held = login(alice, "alice");

        assertThat(held).isEqualTo(CELLS);
        assertThat(alice.evaluate("() => rtm.subscribe('sheet', { withLock: true }).then(() => seen)"))
                .isEqualTo(CELLS);
        assertThat(warnings).isEmpty();
    }

    @Test
    void throttledPage_isToldOnceWhichSettingToChange() {
        pages.stopNodeNow();
        pages.startNewNode("limits.opsPerSecond", "2", "limits.requestBurst", "2");
        Page alice = open("alice");

        Object result = alice.evaluate("""
                async (count) => {
                  const calls = names(count).map(() => rtm.lock.getLock({ channel: "sheet", only: "none" }));
                  return { answered: (await Promise.all(calls)).length };
                }
                """, 12);

        assertThat(result).isEqualTo(Map.of("answered", 12));
        assertThat(warnings).singleElement().asString().contains("limits.opsPerSecond", "limits.requestBurst");
    }
}
