// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The file descriptors above 2 that this process got from its parent, as with {@code 7<file} or {@code <(command)}. They are only known on
 * Linux. A socket counts only if it is also a standard stream, because it could otherwise be that of a Java agent or of JMX.
 */
public final class InheritedDescriptors {
    public static final InheritedDescriptors NONE = new InheritedDescriptors(Set.of());

    private static final Path PROCESS = Path.of("/proc/self");
    private static final int STANDARD_STREAMS = 3;

    /** Far more descriptors than the other threads of {@code exec} can open while a child process is being started. */
    private static final int OPENED_MEANWHILE_MAX = 64;

    // The flags of open(2)
    private static final int ACCESS_MODE = 3;
    private static final int READ_ONLY = 0;
    private static final int CLOSE_ON_EXEC = 0x80000;

    /** @param target the path of a file, or a name such as {@code pipe:[1234]} */
    private record Descriptor(int number, String target, int flags) {
        /** @return nothing if the descriptor is closed */
        static Optional<Descriptor> of(int number) {
            try {
                Properties info = new Properties();
                info.load(new StringReader(Files.readString(PROCESS.resolve("fdinfo/" + number))));
                String target =
                        Files.readSymbolicLink(PROCESS.resolve("fd/" + number)).toString();
                return Optional.of(new Descriptor(number, target, Integer.parseInt(info.getProperty("flags", "0"), 8)));
            } catch (IOException _) {
                return Optional.empty();
            }
        }

        boolean mayBelongToJava() {
            return (flags & CLOSE_ON_EXEC) != 0
                    || target.startsWith(System.getProperty("java.home") + '/')
                    || ((flags & ACCESS_MODE) == READ_ONLY && target.endsWith(".jar"))
                    || (target.matches("(socket|anon_inode):.*") && !isCopyOfStandardStream());
        }

        /** As after {@code 3>&1}. */
        private boolean isCopyOfStandardStream() {
            return IntStream.range(0, STANDARD_STREAMS)
                    .mapToObj(Descriptor::of)
                    .flatMap(Optional::stream)
                    .anyMatch(stream -> stream.target.equals(target));
        }
    }

    private final Set<Integer> numbers;

    private InheritedDescriptors(Set<Integer> numbers) {
        this.numbers = numbers;
    }

    /**
     * Lists the inherited descriptors. Call this before the process opens files or connections, which could be taken for inherited ones.
     */
    public static InheritedDescriptors ofThisProcess() {
        return new InheritedDescriptors(openNumbers().stream()
                .flatMap(number -> Descriptor.of(number).stream())
                .filter(each -> !each.mayBelongToJava())
                .map(Descriptor::number)
                .collect(Collectors.toSet()));
    }

    private static Set<Integer> openNumbers() {
        return Stream.ofNullable(PROCESS.resolve("fd").toFile().list())
                .flatMap(Stream::of)
                .map(Integer::parseInt)
                .collect(Collectors.toSet());
    }

    /**
     * The descriptors that a child process must not get, such as the connection to the service and the pipe to the watchdog. They include
     * the lowest free numbers, which the system gives to whatever another thread opens before the child has started.
     */
    int[] numbersToClose() {
        Set<Integer> open = openNumbers();
        IntStream free = IntStream.iterate(0, number -> number + 1)
                .filter(number -> !open.contains(number))
                .limit(OPENED_MEANWHILE_MAX);
        return IntStream.concat(open.stream().mapToInt(Integer::intValue), free)
                .filter(number -> number >= STANDARD_STREAMS && !numbers.contains(number))
                .toArray();
    }
}
