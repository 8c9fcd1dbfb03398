// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** Adds the cases in which neither browsers nor transports differ. */
class ReturningPageInChromiumTest extends ReturningPageTests {

    ReturningPageInChromiumTest() {
        super(WebBrowser.CHROMIUM);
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
        NetworkLine line = NetworkLine.to(port, node.vertx(), 0);
        AppSite earlySite = AppSite.withOwnSdk(node.vertx(), List.of(line.port()));
        line.openAfter(12_000);

        openOwner(urlOf(earlySite.port(), ""));

        await().untilAsserted(() ->
                assertThat(browser.findElement(By.id("owners")).getText()).contains("\"" + lock + "\":\"alice\""));
    }
}
