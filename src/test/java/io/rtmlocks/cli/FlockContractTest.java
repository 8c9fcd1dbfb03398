// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Main;
import io.rtmlocks.client.DistantService;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Tags;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script behaves the same with {@code exec} as with flock(1). In each script, {@code locked} stands for one of the two. */
@Tag(Tags.EXTERNAL)
class FlockContractTest {
    abstract static class Contract {
        @TempDir
        Path directory;

        /** The body of a shell function that takes flock's options and the lock {@code c/l}, and then a command. */
        abstract String locked();

        String run(String script) throws Exception {
            Files.createDirectories(directory.resolve("c"));
            Process bash = new ProcessBuilder("bash", "-c", "locked() { " + locked() + " \"$@\"; }\n" + script)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            return new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .strip()
                    .replace('\n', ' ');
        }

        @Test
        void freeLock_isAcquiredHoweverShortTheWait_andTheStatusIsTheCommands() throws Exception {
            assertThat(run("""
                            locked -w .001 c/l sh -c 'exit 3'; echo $?
                            locked -w 9.5 c/l sh -c 'kill -USR1 $$' 2>/dev/null; echo $?
                            echo input | locked -w 0 c/l cat""")).isEqualTo("3 138 input");
        }

        @Test
        void heldLock_endsWithTheConflictStatus_orIsAwaited() throws Exception {
            assertThat(run("""
                            mkfifo started end
                            locked c/l sh -c 'echo > started; cat end' &
                            read < started
                            for wait in --nonblock '-w 0' '-w 0.2'; do locked $wait -E 9 c/l echo ran 2>/dev/null; echo $?; done
                            locked -w 60 c/l echo second &
                            echo first > end; wait""")).isEqualTo("9 9 9 first second");
        }

        @Test
        void descriptors_stayOpen() throws Exception {
            assertThat(run("""
                            printf 'skipped\\nfile\\n' > in; exec 7< in 8> out; read <&7; echo before >&8
                            mkfifo fifo; echo fifo > fifo & exec 9< fifo; wait
                            locked c/l sh -c 'cat "$0"; cat <&7; cat <&9; cat <&6; echo during >&8; echo copy >&5' <(echo pipe) \\
                                5>&1 6<<< text
                            echo after >&8; cat out""")).isEqualTo("pipe file fifo text copy before during after");
        }

        @Test
        void descriptors_shareTheirPositionWithTheCaller() throws Exception {
            assertThat(run("""
                            printf 'one\\ntwo\\n' > in; exec 7< in 8<> out
                            locked c/l sh -c 'read line <&7; echo during >&8'
                            echo after >&8; cat - out <&7""")).isEqualTo("two during after");
        }

        /** The search leaves out the descriptors of find itself, and the lock file that flock passes on. */
        @Test
        void command_getsOnlyTheCallersDescriptors() throws Exception {
            String script = """
                    exec 200< /dev/null
                    locked c/l find /proc/self/fd/ -mindepth 1 ! -name '[012]' ! -lname '/proc/*' ! -lname "$PWD*" -printf '%f\\n'
                    """;
            assertThat(run(script)).isEqualTo("200");
        }

        @Test
        void scriptWithoutInterpreterLine_isRunByTheShell() throws Exception {
            assertThat(run("""
                            mkdir bin; echo 'echo "$# $1"' > bin/script; chmod +x bin/script
                            PATH=$PWD/bin:$PATH locked c/l script 'a  b'""")).isEqualTo("1 a  b");
        }

        /** The system would then discard the status of a child process. */
        @Test
        void callerThatIgnoresSigchld_getsTheStatus() throws Exception {
            assertThat(run("timeout 60 env --ignore-signal=CHLD " + locked() + " c/l sh -c 'exit 3'; echo $?"))
                    .isEqualTo("3");
        }

        @Test
        void variables_keepTheirBytes() throws Exception {
            assertThat(run("LC_ALL=C CITY=$'Z\\xfcrich' locked c/l sh -c 'printf %s \"$CITY\" | od -An -tx1'"))
                    .isEqualTo("5a fc 72 69 63 68");
        }

        /** A shell cannot open a file that way, but {@code fopen} with "a+" does. */
        @Test
        void fileThatIsOpenForReadingAndAppending_isNotOverwritten() throws Exception {
            assertThat(run("""
                            echo before > log; export -f locked
                            /usr/bin/python3 -c 'import os, sys
                            os.dup2(os.open("log", os.O_RDWR | os.O_APPEND), 8)
                            os.execvp("bash", sys.argv[1:])' bash -c 'locked c/l sh -c "echo during >&8"'
                            cat log""")).isEqualTo("before during");
        }

        @Test
        void ignoredSignal_staysIgnored() throws Exception {
            assertThat(run("trap '' USR1 HUP; locked c/l sh -c 'kill -USR1 $$; kill -HUP $$; echo alive'"))
                    .isEqualTo("alive");
        }
    }

    @Nested
    class Original extends Contract {
        @Override
        String locked() {
            return "flock";
        }
    }

    @Nested
    class Ours extends Contract {
        private final DistantService service = new DistantService();

        @AfterEach
        void stop() {
            service.close();
        }

        /** The two variables make {@code exec} print a warning once it is queued. flock gives no such sign. */
        @Test
        void filesThatOthersUseDuringTheWait_areContinuedAtTheirNewPositions() throws Exception {
            assertThat(run("""
                            printf 'skipped\\nfile\\n' > in; exec 7< in; mkfifo started end messages
                            {
                                locked c/l sh -c 'echo > started; cat end' &
                                read < started
                                RTM_LOCK_CHANNEL=c RTM_LOCK_NAME=l locked c/l sh -c 'echo copy >&3; cat <&7' 3>&1 2> messages &
                                grep -q Waiting messages
                                read <&7; echo first > end; wait
                            } > log
                            cat log""")).isEqualTo("first copy file");
        }

        /** Java blocks SIGQUIT in its threads, and a child process would inherit that. */
        @Test
        void command_hasNoBlockedSignal() throws Exception {
            assertThat(run("locked c/l grep SigBlk /proc/self/status")).matches("SigBlk:\\s0+");
        }

        @Override
        String locked() {
            return "'%s' -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED -cp '%s' %s exec --url %s --create"
                    .formatted(PackagedJar.JAVA, classPath(), Main.class.getName(), service.url());
        }

        private static String classPath() {
            return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                    .map(entry -> new File(entry).getAbsolutePath())
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }
}
