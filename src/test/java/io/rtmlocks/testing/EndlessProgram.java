// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.TestSize;
import io.rtmlocks.lock.ChangedLimits;
import io.rtmlocks.lock.model.TableLimits;
import java.time.Duration;
import java.util.Map;

/** A program that does one job after another, each with a new name, and checks that they leave nothing in its clients or the service. */
final class EndlessProgram {
    /** One piece of work, which closes whatever it opens. */
    interface Job {
        void run(String channel, String name) throws Exception;
    }

    private static final int JOBS = TestSize.of(50, 1_000, 4_200);

    /** With room for fewer channels, the service also remembers fewer empty ones. */
    private static final TableLimits LIMITS =
            ChangedLimits.of(TableLimits.STANDARD, Map.of("channelsMax", String.valueOf(2 * JOBS)));

    /** The service remembers so many losses of a session. */
    private static final int OTHER_JOBS = 20;

    /** Longer than the service remembers locks and replies. */
    private static final Duration REST = Duration.ofMinutes(7);

    /** A field with more references has grown with the jobs. */
    private static final int GROWTH_MAX = 10;

    final TestClock clock = new TestClock();
    final MemoryGateway gateway = new MemoryGateway(clock, LIMITS);
    final LocksClient client = connect("worker");
    final LocksClient rival = connect("rival");

    private LocksClient connect(String userId) {
        return LocksClient.builder("ws://in-memory/rtm", userId)
                .connect(new SimulatedProgram.InlineLoop(clock.loopOfClient()), gateway);
    }

    void revoke(String channel, String name) {
        rival.request("revokeLock", Map.of("channel", channel, "lockName", name))
                .join();
    }

    /** @param roots other objects in which nothing may remain */
    void assertLeavesNothing(Job job, Object... roots) throws Exception {
        Map<String, Integer> before = afterRest(job, roots).sizes();
        for (int i = 0; i < JOBS; i++) {
            job.run(i % 2 == 0 ? "orders" : "job-channel-" + i, "job-" + i);
        }
        ObjectGraph after = afterRest(job, roots);

        assertThat(after.placesOf("job-")).as("fields that remember a job").isEmpty();
        after.sizes()
                .forEach((field, size) ->
                        assertThat(size).as(field).isLessThan(before.getOrDefault(field, 0) + GROWTH_MAX));
    }

    /** The service keeps a limited number of the latest replies, losses and empty channels, so other work has to replace those. */
    private ObjectGraph afterRest(Job job, Object... roots) throws Exception {
        clock.advance(REST.toMillis());
        for (int i = 0; i < OTHER_JOBS; i++) {
            job.run("orders", "other-" + i);
        }
        clock.advance(REST.toMillis());
        for (int i = 0; i < LIMITS.emptyChannelsMax(); i++) {
            Map<String, String> lock = Map.of("channel", "other-" + i, "lockName", "other");
            client.request("setLock", lock).join();
            client.request("removeLock", lock).join();
        }
        return new ObjectGraph(this, roots);
    }
}
