// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Times;
import org.junit.jupiter.api.Test;

/** The default times satisfy the conditions in {@link Times}. */
class TimesTest {

    private static final int MILLIS_PER_SECOND = 1_000;

    /** For how many milliseconds a client trusts a lock for each second that the service promises. */
    private static final int TRUSTED_MILLIS_PER_SECOND = 980;

    // From protocol/sessions.md#failover: a spare opens, waits and logs in
    private static final int MOVE_MILLIS = 1_000 + 250 + 2_000;
    private static final int WAITER_OVERDUE_MILLIS = Times.HEARTBEAT_MILLIS + 2_500;

    private static int trusted(int promisedMillis) {
        return promisedMillis / MILLIS_PER_SECOND * TRUSTED_MILLIS_PER_SECOND;
    }

    /** The last answer of the client may be as old as a heartbeat when the node goes. */
    @Test
    void nodeRestarts_ownersReturnWhileTheyTrustTheirLocks() {
        assertThat(Times.HEARTBEAT_MILLIS + Times.RESTART_MILLIS + Times.CLIENT_RETRY_MILLIS + Times.DELIVERY_MILLIS)
                .isLessThan(trusted(Times.RETURN_MILLIS));
    }

    @Test
    void connectionBreaks_ownerReturnsWhileItTrustsItsLocks() {
        assertThat(Times.HEARTBEAT_MILLIS + Times.CLIENT_RETRY_MILLIS)
                .isLessThan(trusted(Times.TTL_SECONDS * MILLIS_PER_SECOND));
    }

    @Test
    void nodeFallsSilent_ownersMoveWhileTheyTrustTheirLocks_andNotBetweenHeartbeats() {
        int halfMillis = trusted(Times.TTL_SECONDS * MILLIS_PER_SECOND) / 2;

        assertThat(2 * Times.OWNER_HEARTBEAT_MILLIS).isLessThan(halfMillis);
        assertThat(MOVE_MILLIS).isLessThan(halfMillis);
    }

    @Test
    void nodeIsCutOff_waitersMoveBeforeTheyLoseTheirPlaces() {
        assertThat(Times.LEADER_LOST_MILLIS + WAITER_OVERDUE_MILLIS + MOVE_MILLIS)
                .isLessThan(Times.FAILURE_DETECTION_MILLIS + Times.RETURN_MILLIS);
    }

    @Test
    void clientIsSilent_twoHeartbeatsMayBeLostAndATabFreesItsLockSoon() {
        assertThat(Times.OFFLINE_AFTER_MILLIS).isGreaterThan(2 * Times.HEARTBEAT_MILLIS);
        assertThat(Times.DIALOG_MILLIS_MAX).isGreaterThan(Times.OFFLINE_AFTER_MILLIS);
        assertThat(Times.LEAVE_GRACE_MILLIS).isLessThan(3 * MILLIS_PER_SECOND);
    }
}
