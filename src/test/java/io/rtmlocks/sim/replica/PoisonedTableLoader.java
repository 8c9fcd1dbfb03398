// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.rtmlocks.lock.LockTable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;

/**
 * Loads the project's classes a second time, with a {@link LockTable} that throws after it has applied a command that contains the word
 * "poison". Whole nodes can then be tested with a failing command, and production code needs no switch for it.
 */
final class PoisonedTableLoader extends ClassLoader {

    PoisonedTableLoader() {
        super(PoisonedTableLoader.class.getClassLoader());
    }

    /** Copied to the end of {@link LockTable#apply}. A request that the table has refused, because it failed before, is left alone. */
    @Advice.OnMethodExit
    static void afterApply(@Advice.AllArguments Object[] arguments, @Advice.Return Object effects) {
        if (Arrays.toString(arguments).contains("poison") && !effects.toString().contains("INTERNAL_ERROR")) {
            throw new IllegalStateException("planted");
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.rtmlocks.")) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            byte[] bytes = name.equals(LockTable.class.getName()) ? poisonedTable() : read(name);
            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    private static byte[] poisonedTable() {
        return new ByteBuddy()
                .redefine(LockTable.class)
                .visit(Advice.to(PoisonedTableLoader.class).on(named("apply")))
                .make()
                .getBytes();
    }

    private byte[] read(String name) throws ClassNotFoundException {
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
