// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.NetworkLine;
import io.rtmlocks.harness.RunningNode;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** {@link ReturningPageScenarios} in one browser after another. They mostly wait, and as classes of their own would fill every test JVM. */
class ReturningPageTest {

    /** Adds the cases in which browsers do not differ, so that one browser is enough for each transport. */
    abstract static class SingleBrowserScenarios extends ReturningPageScenarios {

        SingleBrowserScenarios(WebBrowser kind) {
            super(kind);
        }

        @Test
        void pageReplacedByScript_givesLockUp() throws Exception {
            startService();
            openOwner(urlOf(site.port(), LONG_TTL + "&script=turbo.js"));

            browser.findElement(By.id("other")).click();
            await().untilAsserted(() -> assertThat(stateOf("two")).startsWith("owner"));

            assertGivesLockUp();
        }

        @Test
        void tokenEndpointFailingForSeconds_delaysLock() {
            startService();
            site.failTokenRequestsFor(5000);

            openOwner(urlOf(site.port(), ""));
        }

        @Test
        void pageOpenedBeforeNode_getsLock() {
            startService();
            NetworkLine line = new NetworkLine(node.vertx(), NetworkLine.loopback(port), 0);
            int linePort = FreePorts.one();
            AppSite earlySite = AppSite.withOwnSdk(node.vertx(), List.of(linePort));
            node.vertx().setTimer(12_000, timer -> line.listenAt(NetworkLine.loopback(linePort)));

            openOwner(urlOf(earlySite.port(), ""));

            await().untilAsserted(() ->
                    assertThat(browser.findElement(By.id("owners")).getText()).contains("\"" + lock + "\":\"alice\""));
        }
    }

    @Nested
    class InChromium extends SingleBrowserScenarios {

        InChromium() {
            super(WebBrowser.CHROMIUM);
        }
    }

    @Nested
    class InFirefox extends ReturningPageScenarios {

        InFirefox() {
            super(WebBrowser.FIREFOX);
        }
    }

    @Nested
    class InWebKit extends ReturningPageScenarios {

        InWebKit() {
            super(WebBrowser.WEBKIT);
        }
    }

    /** The same steps behind a proxy that refuses WebSockets, in Chromium or with {@code -Drtm.http.browser=FIREFOX} or {@code WEBKIT}. */
    @Nested
    class OverHttp extends SingleBrowserScenarios {

        OverHttp() {
            super(WebBrowser.valueOf(System.getProperty("rtm.http.browser", "CHROMIUM")));
        }

        @Override
        int portForPages(RunningNode node) {
            return new ObstructingProxy(node.vertx(), ObstructingProxy.Kind.REFUSES, node.port()).port();
        }
    }
}
