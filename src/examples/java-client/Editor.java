// SPDX-License-Identifier: Apache-2.0
import io.rtmlocks.client.*;
import java.time.Duration;

/** A take-over with a notice period of 20 seconds, in which the owner saves its work. */
public class Editor {
    static Grant edit(LocksClient client, Runnable save) throws InterruptedException {
        return client.acquire("documents", "7", AcquireOptions.CREATE.onEnding(ending -> ending.revocation().ifPresent(chief -> {
            System.out.println(chief.revokedBy() + " takes over: " + chief.reason());
            save.run();
        })));
    }

    static Grant takeOver(LocksClient chief) throws InterruptedException {
        return chief.acquire("documents", "7", AcquireOptions.CREATE.takeOver(Duration.ofSeconds(20), "it goes to print"));
    }
}
