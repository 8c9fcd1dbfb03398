// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The functions of the C library that this package calls. Each is linked when it is first needed. Windows has none. Thread-safe. */
@SuppressWarnings({"restricted", "ImmutableEnumChecker"}) // The jar's manifest enables native access.
enum Libc {
    CLOSE(JAVA_INT),
    GETPGRP(),
    KILL(JAVA_INT, JAVA_INT),
    OPEN(ADDRESS, JAVA_INT),
    POSIX_SPAWNP(ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS),
    POSIX_SPAWNATTR_DESTROY(ADDRESS),
    POSIX_SPAWNATTR_INIT(ADDRESS),
    POSIX_SPAWNATTR_SETFLAGS(ADDRESS, JAVA_SHORT),
    POSIX_SPAWNATTR_SETSIGMASK(ADDRESS, ADDRESS),
    POSIX_SPAWN_FILE_ACTIONS_ADDCLOSE(ADDRESS, JAVA_INT),
    POSIX_SPAWN_FILE_ACTIONS_DESTROY(ADDRESS),
    POSIX_SPAWN_FILE_ACTIONS_INIT(ADDRESS),
    TCGETPGRP(JAVA_INT),
    WAITPID(JAVA_INT, ADDRESS, JAVA_INT);

    private final FunctionDescriptor signature;
    private @Nullable MethodHandle handle;

    Libc(MemoryLayout... parameters) {
        signature = FunctionDescriptor.of(JAVA_INT, parameters);
    }

    int call(Object... arguments) {
        return (int) invoke(link(), arguments);
    }

    synchronized MethodHandle link() {
        if (handle == null) {
            handle = Linker.nativeLinker().downcallHandle(symbol(name().toLowerCase(Locale.ROOT)), signature);
        }
        return handle;
    }

    /** The variables of this process as {@code NAME=value}, decoded by {@link NativeText}. {@link System#getenv} can lose bytes. */
    static List<String> environment() {
        MemorySegment entries = symbol("environ")
                .reinterpret(ADDRESS.byteSize())
                .get(ADDRESS, 0)
                .reinterpret(Long.MAX_VALUE);
        List<String> variables = new ArrayList<>();
        for (int i = 0; entries.getAtIndex(ADDRESS, i).address() != 0; i++) {
            variables.add(textAt(entries.getAtIndex(ADDRESS, i)));
        }
        return variables;
    }

    /** The system's description of an error number. */
    static String describe(int error) {
        MethodHandle strerror =
                Linker.nativeLinker().downcallHandle(symbol("strerror"), FunctionDescriptor.of(ADDRESS, JAVA_INT));
        return textAt((MemorySegment) invoke(strerror, error));
    }

    private static String textAt(MemorySegment pointer) {
        return NativeText.decode(
                pointer.reinterpret(Long.MAX_VALUE).getString(0, ISO_8859_1).getBytes(ISO_8859_1));
    }

    private static MemorySegment symbol(String name) {
        return Linker.nativeLinker().defaultLookup().findOrThrow(name);
    }

    private static Object invoke(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws no checked exception", e);
        }
    }
}
