// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.CDPSession;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A page that a test can freeze as the browser freezes background tabs: its scripts stop until it is resumed.
 * Playwright keeps its pages focused, and a focused page is never frozen. So this class uses the browser's protocol
 * itself.
 */
final class FreezablePage implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final CDPSession browser;
    private final Map<Integer, JsonObject> replies = new HashMap<>();
    private final String targetId;
    private final String sessionId;
    private int lastId;

    FreezablePage(String url) {
        this(Browsers.chromium(), url);
    }

    FreezablePage(Browser chromium, String url) {
        browser = chromium.newBrowserCDPSession();
        browser.on("Target.receivedMessageFromTarget", this::onMessage);
        targetId = browser.send("Target.createTarget", jsonOf("url", url))
                .get("targetId")
                .getAsString();
        sessionId = browser.send("Target.attachToTarget", jsonOf("targetId", targetId))
                .get("sessionId")
                .getAsString();
        awaitCondition("document.readyState === 'complete' && location.href !== 'about:blank'");
    }

    /** Evaluates an expression, and awaits it if it is a promise. */
    JsonElement evaluate(String expression) {
        JsonObject parameters = jsonOf("expression", expression);
        parameters.addProperty("awaitPromise", true);
        parameters.addProperty("returnByValue", true);
        JsonObject reply = send("Runtime.evaluate", parameters);
        if (reply.has("exceptionDetails")) {
            throw new IllegalStateException(reply.get("exceptionDetails").toString());
        }
        return reply.getAsJsonObject("result").get("value");
    }

    /** Waits until the condition holds. The page must not be frozen. */
    void awaitCondition(String condition) {
        await(condition).until(() -> evaluate("Boolean(" + condition + ")").getAsBoolean());
    }

    void freeze() {
        send("Page.setWebLifecycleState", jsonOf("state", "frozen"));
    }

    void unfreeze() {
        send("Page.setWebLifecycleState", jsonOf("state", "active"));
    }

    private JsonObject send(String method, JsonObject parameters) {
        JsonObject message = jsonOf("method", method);
        message.addProperty("id", ++lastId);
        message.add("params", parameters);
        JsonObject envelope = jsonOf("sessionId", sessionId);
        envelope.addProperty("message", message.toString());
        browser.send("Target.sendMessageToTarget", envelope);
        await("a reply to " + message).until(() -> {
            // Playwright delivers events only during a call.
            browser.send("Browser.getVersion");
            return replies.containsKey(lastId);
        });
        return replies.remove(lastId).getAsJsonObject("result");
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL);
    }

    private void onMessage(JsonObject event) {
        JsonObject message =
                JsonParser.parseString(event.get("message").getAsString()).getAsJsonObject();
        if (message.has("id")) {
            replies.put(message.get("id").getAsInt(), message);
        }
    }

    private static JsonObject jsonOf(String name, String value) {
        JsonObject fields = new JsonObject();
        fields.addProperty(name, value);
        return fields;
    }

    @Override
    public void close() {
        browser.send("Target.closeTarget", jsonOf("targetId", targetId));
        browser.detach();
    }
}
