// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.Times;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The times of the service and of its clients fit each other, and timeouts.md has them. */
class TimesTest {

    private static final int MILLIS_PER_SECOND = 1_000;
    private static final String SDK = "src/main/js/";
    private static final String JAVA_CLIENT = "src/main/java/io/rtmlocks/client/";

    /** For how many milliseconds a client trusts a lock for each second that the service promises. */
    private static final int TRUSTED_MILLIS_PER_SECOND = 980;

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
    void nodeIsCutOff_itsClientsMoveBeforeTheOthersReleaseTheirLocks() {
        int movedMillis = Times.LEADER_LOST_MILLIS
                + 2 * Times.HEARTBEAT_MILLIS
                + Times.CLIENT_RETRY_MILLIS
                + Times.DELIVERY_MILLIS;

        assertThat(movedMillis).isLessThan(Times.FAILURE_DETECTION_MILLIS + Times.RETURN_MILLIS);
    }

    @Test
    void clientIsSilent_twoHeartbeatsMayBeLostAndATabFreesItsLockSoon() {
        assertThat(Times.OFFLINE_AFTER_MILLIS).isGreaterThan(2 * Times.HEARTBEAT_MILLIS);
        assertThat(Times.DIALOG_MILLIS_MAX).isGreaterThan(Times.OFFLINE_AFTER_MILLIS);
        assertThat(Times.LEAVE_GRACE_MILLIS).isLessThan(3 * MILLIS_PER_SECOND);
    }

    @ParameterizedTest
    @CsvSource({
        SDK + "clock.js, VALID_PART, 0." + TRUSTED_MILLIS_PER_SECOND,
        JAVA_CLIENT + "Lease.java, VALID_MILLIS_PER_SECOND, " + TRUSTED_MILLIS_PER_SECOND,
        SDK + "testing/service.js, RETURN_MS, " + Times.RETURN_MILLIS,
        SDK + "testing/service.js, DIALOG_MS_MAX, " + Times.DIALOG_MILLIS_MAX
    })
    void clients_haveTheSameTimes(String file, String constant, double expected) {
        assertThat(constantIn(file, constant)).isEqualTo(expected);
    }

    /** @param percent the longest pause, as a part of the constant */
    @ParameterizedTest
    @CsvSource({
        SDK + "connection.js, URGENT_RETRY_MS_MAX, 100",
        JAVA_CLIENT + "Connection.java, OWNER_PAUSE_MILLIS, 150"
    })
    void clientsWithLocks_connectAgainInTime(String file, String constant, int percent) {
        double pauseMillis = constantIn(file, constant);

        assertThat(pauseMillis).as(file + " has no " + constant).isPositive();
        assertThat(pauseMillis * percent / 100).isLessThanOrEqualTo(Times.CLIENT_RETRY_MILLIS);
    }

    /** @return the value of a constant in a source file, 0 if there is none */
    private static double constantIn(String file, String constant) {
        Matcher declaration = Pattern.compile(Pattern.quote(constant) + "(?: =|:) ([0-9_.]+)")
                .matcher(Files.exists(Path.of(file)) ? MarkdownPage.read(file).text() : "");
        return declaration.find() ? Double.parseDouble(declaration.group(1).replace("_", "")) : 0;
    }

    @Test
    void page_hasTheTimesOfTheCode() {
        assertThat(MarkdownPage.read("src/docs/reference/timeouts.md").tableRows("The times").stream()
                        .map(row -> Integer.valueOf(row.get(1))))
                .isEqualTo(List.of(
                        Times.HEARTBEAT_MILLIS,
                        Times.OFFLINE_AFTER_MILLIS,
                        Times.LEAVE_GRACE_MILLIS,
                        Times.RELOAD_MILLIS_MAX,
                        Times.TTL_SECONDS * MILLIS_PER_SECOND,
                        Times.RETURN_MILLIS,
                        Times.DIALOG_MILLIS_MAX,
                        Times.CLIENT_RETRY_MILLIS,
                        Times.LEADER_LOST_MILLIS,
                        Times.DELIVERY_MILLIS,
                        Times.FAILURE_DETECTION_MILLIS,
                        Times.RESTART_MILLIS));
    }
}
