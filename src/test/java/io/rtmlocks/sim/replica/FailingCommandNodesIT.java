// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.harness.Tags;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs each {@link FailingCommandScenario} on real nodes, whose table throws at the end of every request that has the word "poison". */
@Tag(Tags.MUTATION)
class FailingCommandNodesIT {

    private static final ClassLoader POISONED = new PoisonedTableLoader();

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("unchecked") // the constant of the same name in the other class loader
    void requestThrows_onlyThatRequestFails(FailingCommandScenario scenario, @TempDir Path folder)
            throws ReflectiveOperationException {
        Class<?> type = POISONED.loadClass(FailingCommandScenario.class.getName());
        ClassLoader former = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(POISONED);
        try {
            ((Consumer<Path>) type.getField(scenario.name()).get(null)).accept(folder);
        } finally {
            Thread.currentThread().setContextClassLoader(former);
        }
    }
}
