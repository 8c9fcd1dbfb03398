// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

class ReturningPageInChromiumTest extends SingleBrowserPageTests {

    ReturningPageInChromiumTest() {
        super(WebBrowser.CHROMIUM);
    }
}
