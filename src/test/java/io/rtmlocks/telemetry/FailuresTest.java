// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.sim.runtime.InjectedFailure;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FailuresTest {

    @RegisterExtension
    private final RecordedExit exit = new RecordedExit();

    private static void runOutOfThreads() {
        throw new OutOfMemoryError("unable to create native thread");
    }

    @ParameterizedTest
    @EnumSource
    void exception_isCountedAndEndsOnlyItsUnit(FailureScope scope) {
        long before = Failures.count(scope);
        List<Throwable> ended = new ArrayList<>();

        scope.run(
                () -> {
                    throw new InjectedFailure();
                },
                ended::add);

        assertThat(ended).singleElement().isInstanceOf(InjectedFailure.class);
        assertThat(Failures.count(scope)).isGreaterThan(before);
        assertThat(exit.reasons()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void error_endsTheProcess(FailureScope scope) {
        scope.run(FailuresTest::runOutOfThreads);
        scope.report(new IllegalStateException(new NoClassDefFoundError()));

        assertThat(exit.reasons()).containsExactly("Java ran out of memory or threads", "an internal error");
    }

    @Test
    void errorInCallbackOfFuture_endsTheProcess() {
        Failures.reportIfFailed(CompletableFuture.completedFuture(0).thenRun(FailuresTest::runOutOfThreads));

        assertThat(exit.reasons()).isNotEmpty();
    }

    @Test
    void errorInTaskOrListenerOnEventLoop_endsTheProcess() {
        Vertx vertx = Vertx.vertx();
        try {
            Failures.reportUncaught(vertx);

            vertx.runOnContext(v -> runOutOfThreads());
            await().until(() -> !exit.reasons().isEmpty());

            vertx.runOnContext(v -> Future.succeededFuture().onSuccess(none -> {
                throw new NoClassDefFoundError();
            }));
            await().until(() -> exit.reasons().contains("an internal error"));
        } finally {
            vertx.close().await();
        }
    }
}
