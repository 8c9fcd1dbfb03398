// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Notes why the code under test would have ended its process. */
public final class RecordedExit implements BeforeEachCallback, AfterEachCallback {

    private final List<String> reasons = new CopyOnWriteArrayList<>();

    public List<String> reasons() {
        return reasons;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Failures.setExit((reason, cause) -> reasons.add(reason));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Failures.setExit(null);
    }
}
