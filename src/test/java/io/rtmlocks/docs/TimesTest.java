// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.ClientTimes;
import io.rtmlocks.lock.model.Times;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The default times and the measured times of both clients satisfy the conditions in {@link Times}. */
class TimesTest {

    private static final int MILLIS_PER_SECOND = 1_000;

    private static List<Named<ClientTimes>> clients = List.of();

    @BeforeAll
    static void measureClients() throws Exception {
        clients = List.of(Named.of("Java client", ClientTimes.ofJavaClient()), Named.of("SDK", ClientTimes.ofSdk()));
    }

    static List<Named<ClientTimes>> clients() {
        return clients;
    }

    @ParameterizedTest
    @MethodSource("clients")
    void owner_reconnectsWithinTheDelayThatTheServiceAssumes(ClientTimes client) {
        assertThat(client.retryMillis()).isLessThanOrEqualTo(Times.CLIENT_RETRY_MILLIS);
    }

    /** The last answer of the client may be as old as a heartbeat when the node goes. */
    @ParameterizedTest
    @MethodSource("clients")
    void nodeRestarts_ownersReturnWhileTheyTrustTheirLocks(ClientTimes client) {
        long trustedMillis = Times.RETURN_MILLIS * client.trustMillis() / Times.TTL_SECONDS / MILLIS_PER_SECOND;

        assertThat(Times.HEARTBEAT_MILLIS + Times.RESTART_MILLIS + Times.CLIENT_RETRY_MILLIS + Times.DELIVERY_MILLIS)
                .isLessThan(Math.toIntExact(trustedMillis));
    }

    @ParameterizedTest
    @MethodSource("clients")
    void connectionBreaks_ownerReturnsWhileItTrustsItsLocks(ClientTimes client) {
        assertThat(client.trustMillis()).isGreaterThan(Times.HEARTBEAT_MILLIS + Times.CLIENT_RETRY_MILLIS);
    }

    @ParameterizedTest
    @MethodSource("clients")
    void nodeFallsSilent_ownersMoveWhileTheyTrustTheirLocks_andNotBetweenHeartbeats(ClientTimes client) {
        assertThat(client.ownerPatienceMillis()).isGreaterThan(2L * Times.OWNER_HEARTBEAT_MILLIS);
        assertThat(client.ownerPatienceMillis() + client.moveMillis()).isLessThan(client.trustMillis());
    }

    @ParameterizedTest
    @MethodSource("clients")
    void nodeIsCutOff_waitersMoveBeforeTheyLoseTheirPlaces(ClientTimes client) {
        assertThat(Times.LEADER_LOST_MILLIS + client.waiterPatienceMillis() + client.moveMillis())
                .isLessThan(Times.FAILURE_DETECTION_MILLIS + Times.RETURN_MILLIS);
    }

    @Test
    void clientIsSilent_twoHeartbeatsMayBeLostAndATabFreesItsLockSoon() {
        assertThat(Times.OFFLINE_AFTER_MILLIS).isGreaterThan(2 * Times.HEARTBEAT_MILLIS);
        assertThat(Times.DIALOG_MILLIS_MAX).isGreaterThan(Times.OFFLINE_AFTER_MILLIS);
        assertThat(Times.LEAVE_GRACE_MILLIS).isLessThan(3 * MILLIS_PER_SECOND);
    }
}
