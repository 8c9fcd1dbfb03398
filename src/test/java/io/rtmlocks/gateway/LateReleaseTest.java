// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static io.rtmlocks.gateway.GatewayWithFakeShards.CHANNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.Command;
import io.rtmlocks.lock.Effect;
import io.rtmlocks.lock.GrantRef;
import io.rtmlocks.lock.Request;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A shard executes a release again after it has dropped the reply, if its {@code acquireId} covers the session's present grant. */
class LateReleaseTest {

    private final GatewayWithFakeShards gateway = new GatewayWithFakeShards(10_000, 10_000);

    @AfterEach
    void stop() {
        gateway.close();
    }

    /** The session owns {@code l} with token 7. */
    @ParameterizedTest
    @CsvSource({"l, 6, 0", "l, 7, 2", "l, 8, 2", "k, 6, 2"})
    void acquireId_isLeftOutOnlyIfTheSessionHasALaterGrantOfTheLock(String lockName, long token, long sentAcquireId) {
        TestClient alice = gateway.login("alice");
        gateway.deliver(1, 0, new Effect.GrantChanged("node.n", alice.sessionId, new GrantRef(CHANNEL, "l", 7), true));

        alice.send("releaseLock", "channel", "c", "lockName", lockName, "fencingToken", token, "acquireId", 2);

        Request.ReleaseLock sent =
                Awaitility.await().until(this::sentRelease, Optional::isPresent).orElseThrow();
        assertThat(sent.fencingToken()).isEqualTo(token);
        assertThat(sent.acquireId()).isEqualTo(sentAcquireId);
    }

    private Optional<Request.ReleaseLock> sentRelease() {
        return gateway.receivedCommands().stream()
                .filter(Command.ClientRequest.class::isInstance)
                .map(each -> (Request.ReleaseLock) ((Command.ClientRequest) each).request())
                .findFirst();
    }
}
