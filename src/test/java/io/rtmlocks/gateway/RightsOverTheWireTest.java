// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.RightsMatrix;
import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.Operation;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each operation with each kind of rule in the token is allowed exactly when the matrix says so. */
class RightsOverTheWireTest {
    private static final String SECRET = "a secret that is long enough to sign";
    private static final Set<Integer> FORBIDDEN = Set.of(-14010, -12020);
    private static final Set<Operation> NAME_A_WAITER =
            Set.of(Operation.ADMIT_WAITER, Operation.MOVE_WAITER, Operation.DROP_WAITER);

    @Test
    void request_isAllowedOnlyWithTheRightInTheToken() {
        List<String> wrong = new ArrayList<>();
        try (RunningNode node = RunningNode.withoutRateLimits("auth.mode", "jwt", "auth.hmacSecret", SECRET)) {
            TestClient alice = node.connect();
            alice.callSuccessfully("login", "userId", "alice", "token", token(List.of()));
            for (RightsMatrix.Row row : RightsMatrix.rows()) {
                alice.callSuccessfully("renewToken", "token", token(row.ruleTexts()));
                JsonObject reply = alice.call(request(alice, row));
                if (FORBIDDEN.contains(reply.getInteger("errorCode")) == row.isAllowed()) {
                    wrong.add(row + ": " + reply.encode());
                }
                // An owner keeps some rights, so the next row has to begin without the lock.
                alice.call("releaseLock", "channel", "room", "lockName", "door");
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(RightsMatrix.rows()).hasSizeGreaterThan(400);
    }

    private static JsonObject request(TestClient client, RightsMatrix.Row row) {
        JsonObject request = client.request(row.operation().op(), "channel", "room");
        if (row.operation().isStorage()) {
            return request.put("data", MetadataItems.of("k", "v"));
        }
        if (NAME_A_WAITER.contains(row.operation())) {
            request.put("userId", "bob");
        }
        if (row.operation() == Operation.MOVE_WAITER) {
            request.put("position", 1);
        }
        return row.isLockSpecific() ? request.put("lockName", "door") : request;
    }

    private static String token(List<String> lines) {
        return new TokenBuilder("alice", Instant.now().plusSeconds(600))
                .allow(lines)
                .sign(TokenKey.ofSecret(SECRET));
    }
}
