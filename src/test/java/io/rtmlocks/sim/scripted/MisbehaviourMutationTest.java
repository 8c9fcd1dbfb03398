// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The fixed seeds of {@link MisbehaviourSimulationTest} find faults of the gateway. No {@link Defect} reaches into it, so they are planted
 * in a copy of its sources, which runs in a process of its own.
 */
@Tag(Tags.MUTATION)
@Tag(Tags.SIMULATION)
class MisbehaviourMutationTest {

    private static final Path GATEWAY = Path.of("src/main/java/io/rtmlocks/gateway");
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String REQUESTS = "session/PendingRequests.java";
    private static final String REPLIES = "SessionReplies.java";

    /** @param text occurs once in the file */
    private record Edit(String file, String text, String replacement) {}

    private enum Fault {
        TICKET_FOR_THE_LOCK_OF_ANOTHER_USER(
                "a ticket beyond its grants",
                repliesFoundByIdAlone("view != null && !view.owner().userId().equals(session.userId())")),

        /** Checking the owner in the reply is not enough. */
        TICKET_FOR_ANOTHER_CHANNEL(
                "a ticket beyond its grants",
                repliesFoundByIdAlone(
                        "view != null && view.owner().userId().equals(session.userId())"
                                + " && !stampedReply.reply().channel().equals(pending.request().channel())",
                        new Edit(
                                REPLIES,
                                "channel = stampedReply.reply().channel();",
                                "channel = pending.request().channel();"))),

        REPLY_THAT_THROWS("SessionReplies.sendTicket", repliesFoundByIdAlone("view == null")),

        CLOSED_SESSION_KEEPS_ITS_LAST_ACQUIRE(
                "what the user has left in memory",
                List.of(
                        new Edit(
                                REQUESTS,
                                "private long highestEarlierId;",
                                "private long highestEarlierId; private Request kept;"),
                        new Edit(
                                REQUESTS,
                                "byId.put(id, pending);",
                                "byId.put(id, pending); kept = request instanceof Request.AcquireLock ? request : kept;"))),
        LEASE_OF_ANOTHER_USER(
                "beyond its rights",
                List.of(new Edit(
                        "api/LeaseActions.java", "refusalOf(call, request, (Lease.View) read.result());", "null;")));

        private final String symptom;

        @SuppressWarnings("ImmutableEnumChecker")
        private final List<Edit> edits;

        Fault(String symptom, List<Edit> edits) {
            this.symptom = symptom;
            this.edits = edits;
        }
    }

    /** @param condition on the first lock in the reply, under which a request for a ticket takes it. This keeps the faults apart */
    private static List<Edit> repliesFoundByIdAlone(String condition, Edit... more) {
        String firstLine =
                "private void sendTicket(ClientSession session, PendingRequest pending, StampedReply stampedReply) {";
        String view =
                "stampedReply.reply() instanceof Reply.LockList list && !list.locks().isEmpty() ? list.locks().get(0) : null";
        List<Edit> edits = new ArrayList<>(List.of(more));
        edits.add(new Edit(REQUESTS, "long number = !request.isRead() ?", "long number = true ?"));
        edits.add(new Edit(REQUESTS, "subject == null ||", "true ||"));
        edits.add(new Edit(REQUESTS, "readsByNumber.remove(read.number);", "read.isSigning = true;"));
        edits.add(new Edit(
                REQUESTS, "private boolean isQueued;", "private boolean isQueued; private boolean isSigning;"));
        edits.add(new Edit(REQUESTS, "pending.number == number ?", "!pending.isSigning ?"));
        edits.add(new Edit(
                REPLIES,
                firstLine,
                firstLine + "LockView view = " + view + "; if (session.userId().equals(\"mallory\") && !(" + condition
                        + ")) return;"));
        return edits;
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void plantedFault_isFound(Fault fault, @TempDir Path folder) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-encoding", "UTF-8", "-proc:none", "-cp", CLASS_PATH, "-d", folder.toString()));
        for (String file : fault.edits.stream().map(Edit::file).distinct().toList()) {
            String source = Files.readString(GATEWAY.resolve(file));
            for (Edit edit :
                    fault.edits.stream().filter(each -> each.file.equals(file)).toList()) {
                assertThat(source).containsOnlyOnce(edit.text);
                source = source.replace(edit.text, edit.replacement);
            }
            arguments.add(Files.writeString(folder.resolve(Path.of(file).getFileName()), source)
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();

        assertThatThrownBy(() -> Programs.run(
                        PackagedJar.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        folder + File.pathSeparator + CLASS_PATH,
                        AllSeeds.class.getName()))
                .hasMessageContaining(fault.symptom);
    }

    static final class AllSeeds {

        private AllSeeds() {}

        public static void main(String[] arguments) {
            for (long seed : MisbehaviourSimulationTest.SEEDS.fixed()) {
                MisbehaviourSimulationTest.run(seed);
            }
        }
    }
}
