// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import org.jspecify.annotations.Nullable;

/** An exception that a test throws on purpose. Any other that reaches a {@code FailureScope} fails a run in virtual time. */
public final class InjectedFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    public InjectedFailure() {
        super("injected by a test");
    }

    public static boolean isCauseOf(@Nullable Throwable failure) {
        return failure != null && (failure instanceof InjectedFailure || isCauseOf(failure.getCause()));
    }
}
