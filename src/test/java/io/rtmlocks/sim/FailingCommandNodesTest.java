// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs each {@link FailingCommandScenario} on real nodes, whose table throws at the end of every request that has the word "poison". */
class FailingCommandNodesTest {

    private static final String LAST_STEP = "        return context.effects;";

    private static Mutant mutant;

    @BeforeAll
    static void compile(@TempDir Path classes) throws IOException {
        mutant = Mutant.compile(classes, new Mutant.SourceChange("lock/LockTable.java", LAST_STEP, """
                if (!isRefused && command.toString().contains("poison")) {
                    throw new IllegalStateException("planted");
                }
                """ + LAST_STEP));
    }

    @AfterAll
    static void close() throws IOException {
        mutant.close();
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("unchecked") // the constant of the same name in the mutant
    void requestThrows_onlyThatRequestFails(FailingCommandScenario scenario, @TempDir Path folder)
            throws ReflectiveOperationException {
        Class<?> type = mutant.loadClass(FailingCommandScenario.class.getName());
        ClassLoader former = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(mutant);
        try {
            ((Consumer<Path>) type.getField(scenario.name()).get(null)).accept(folder);
        } finally {
            Thread.currentThread().setContextClassLoader(former);
        }
    }
}
