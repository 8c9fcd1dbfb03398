// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import io.rtmlocks.gateway.RunningNode;

/** The same steps behind a proxy that refuses WebSockets, in Chromium or with {@code -Drtm.http.browser=FIREFOX} or {@code WEBKIT}. */
class ReturningPageOverHttpTest extends ReturningPageTests {

    ReturningPageOverHttpTest() {
        super(WebBrowser.valueOf(System.getProperty("rtm.http.browser", "CHROMIUM")));
    }

    @Override
    int portForPages(RunningNode node) {
        return new ObstructingProxy(node.vertx(), ObstructingProxy.Kind.REFUSES, node.port()).port();
    }
}
