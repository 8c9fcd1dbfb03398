// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Main;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.js.NodeRuntime;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The clients of this project are correct, and a wrong one is told where. */
class CheckClientCommandTest {
    private static final int STEPS = 12;

    private final StringWriter out = new StringWriter();

    private int check(String... command) {
        List<String> arguments = new ArrayList<>(List.of("check-client", "--frames", "--"));
        arguments.addAll(List.of(command));
        return Main.commandLine(Map.of()).setOut(new PrintWriter(out, true)).execute(arguments.toArray(String[]::new));
    }

    @Test
    @Tag(Tags.SLOW)
    void javaClient_passes() {
        String classPath = System.getProperty("java.class.path");
        int status = check(PackagedJar.JAVA, "-XX:TieredStopAtLevel=1", "-cp", classPath, LockKeeper.class.getName());
        assertThat(status).as(out.toString()).isZero();
        assertThat(out.toString().lines().filter(line -> line.startsWith("ok"))).hasSize(STEPS);
    }

    @Test
    @Tag(Tags.SLOW)
    void browserSdk_passes() {
        int status = check(NodeRuntime.executable().toString(), "src/test/js/package/lock-keeper.mjs");
        assertThat(status).as(out.toString()).isZero();
    }

    @Test
    @Tag(Tags.SLOW)
    void clientThatKeepsSendingOtherRequests_doesNotProlongAStep() {
        String program = """
                const socket = new WebSocket(process.env.RTM_URL);
                const send = (frame) => socket.send(JSON.stringify(frame));
                socket.onopen = () => send({ id: 1, op: "login", userId: "alice" });
                socket.onmessage = ({ data }) => {
                  const { id, event, n } = JSON.parse(data);
                  if (event === "heartbeat") send({ op: "heartbeat", n });
                  const op = id < 80 ? "ping" : "acquireLock";
                  if (id) setTimeout(send, 100, { id: id + 1, op, channel: "c", lockName: "l" });
                };
                """;
        assertThat(check(NodeRuntime.executable().toString(), "-e", program)).isEqualTo(ExitStatus.FAILED);
        assertThat(out.toString()).contains("expected acquireLock within 5000 ms");
    }

    @Test
    void wrongClient_isToldWhatWasExpected() {
        String program = """
                const socket = new WebSocket(process.env.RTM_URL);
                socket.onopen = () => socket.send('{"op":"acquireLock"}');
                """;
        assertThat(check(NodeRuntime.executable().toString(), "-e", program)).isEqualTo(ExitStatus.FAILED);
        assertThat(out.toString())
                .contains("FAILED  logs in with its first frame: expected {\"id\":1,\"op\":\"login\"");
        assertThat(check("/no/such/program")).isEqualTo(ExitStatus.COMMAND_NOT_FOUND);
    }
}
