// SPDX-License-Identifier: Apache-2.0
import io.rtmlocks.client.*;
import io.rtmlocks.client.shedlock.RtmLockProvider;
import io.rtmlocks.client.spring.RtmLockRegistry;
import org.springframework.context.annotation.*;

/**
 * Declares one client, a lock registry for Spring Integration, and a lock provider for ShedLock. Keep the one that you need. The second
 * argument of each is the channel for its locks.
 */
@Configuration
public class LocksConfiguration {
    @Bean
    LocksClient locksClient() {
        return LocksClient.connect("ws://localhost:8080/rtm", "orders", null);
    }

    @Bean
    RtmLockRegistry lockRegistry(LocksClient client) {
        return new RtmLockRegistry(client, "integration");
    }

    @Bean
    RtmLockProvider lockProvider(LocksClient client) {
        return new RtmLockProvider(client, "tasks");
    }
}
