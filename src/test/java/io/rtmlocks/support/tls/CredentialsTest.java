// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A certificate is accepted only during its validity period. */
class CredentialsTest {

    @TempDir
    private Path directory;

    @Test
    void validCertificate_isAccepted() throws Exception {
        assertThat(new TestCertificate(directory, "valid").credentials().certificateChain())
                .hasSize(1);
    }

    @Test
    void expiredCertificate_isRefused() throws Exception {
        TestCertificate expired = new TestCertificate(directory, "expired", "-3d", 2);

        assertThatThrownBy(expired::credentials)
                .isInstanceOf(UnusablePemException.class)
                .hasMessageContaining("the certificate expired at");
    }

    @Test
    void notYetValidCertificate_isRefused() throws Exception {
        TestCertificate early = new TestCertificate(directory, "early", "+3d", 2);

        assertThatThrownBy(early::credentials)
                .isInstanceOf(UnusablePemException.class)
                .hasMessageContaining("the certificate is not valid before");
    }

    /** A valid certificate takes the place of the early one, so that the result does not depend on how fast time passes. */
    @Test
    void notYetValidCertificate_isAwaited() throws Exception {
        TestCertificate early = new TestCertificate(directory, "early", "+3d", 2);
        TestCertificate valid = new TestCertificate(directory, "valid");
        FutureTask<Boolean> wait = new FutureTask<>(() -> {
            Credentials.awaitValid(early.certificate(), early.privateKey());
            return true;
        });
        Thread waiter = new Thread(wait);
        waiter.setDaemon(true);
        waiter.start();
        await().atMost(Duration.ofMinutes(1))
                .failFast(wait::isDone)
                .until(() -> waiter.getState() == Thread.State.TIMED_WAITING);

        Files.move(valid.privateKey(), early.privateKey(), StandardCopyOption.ATOMIC_MOVE);
        Files.move(valid.certificate(), early.certificate(), StandardCopyOption.ATOMIC_MOVE);

        assertThat(wait.get()).isTrue();
    }
}
