// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.harness.CapturedLog;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log contains no token, valid or not, at any level. */
class TokenLoggingTest {
    private static final String SECRET = "a secret that is long enough to sign";

    @AutoClose
    private final CapturedLog log = CapturedLog.ofAll().at(Level.DEBUG);

    /** A node that an earlier test has started from the command line leaves a level on our own loggers. */
    @AutoClose
    private final CapturedLog ownLog = CapturedLog.of("io.rtmlocks").at(Level.DEBUG);

    @Test
    void loginsAndRenewals_logNoToken() {
        String good = token("alice", 60);
        String renewed = token("alice", 90);
        String others = token("bob", 60);
        String old = token("alice", -60);
        List<String> secrets = new ArrayList<>(List.of(good, renewed, others, old, SECRET));
        try (RunningNode node = RunningNode.with("auth.mode", "jwt", "auth.hmacSecret", SECRET)) {
            for (String bad : List.of(others, old, good + "x", "x." + good)) {
                node.connect().send("login", "userId", "alice", "token", bad);
            }
            TestClient alice = node.connect();
            alice.loginReply = alice.callSuccessfully("login", "userId", "alice", "token", good);
            secrets.add(alice.loginReply.getString("resumeToken"));
            alice.call("renewToken", "token", others);
            alice.callSuccessfully("renewToken", "token", renewed);
            alice.sendText("{\"id\":9,\"op\":\"renewToken\",\"token\":\"" + good);
            alice.disconnect();
            TestClient resumed = node.connect();
            resumed.callSuccessfully(
                    "login", "userId", "alice", "token", good, "resumeToken", secrets.get(secrets.size() - 1));
        }

        assertThat(log.events()).as("the log has all levels").anyMatch(event -> event.getLevel() == Level.DEBUG);
        assertThat(loggedSecrets(secrets)).isEmpty();
        LoggerFactory.getLogger(TokenLoggingTest.class).debug("a slip: {}", good);
        assertThat(loggedSecrets(secrets)).as("the search finds secrets").hasSize(1);
    }

    /** The secrets that the log contains, whole or by their signature. */
    private List<String> loggedSecrets(List<String> secrets) {
        List<String> signatures = secrets.stream()
                .map(token -> token.substring(token.lastIndexOf('.') + 1))
                .toList();
        return log.events().stream()
                .map(event -> event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()))
                .filter(text -> signatures.stream().anyMatch(text::contains))
                .toList();
    }

    private static String token(String userId, int seconds) {
        return new TokenBuilder(userId, Instant.now().plusSeconds(seconds)).sign(TokenKey.ofSecret(SECRET));
    }
}
