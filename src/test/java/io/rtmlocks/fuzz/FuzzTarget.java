// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.ClaimRules;
import io.rtmlocks.auth.LoginRefusedException;
import io.rtmlocks.auth.TokenAlgorithm;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.auth.TokenVerifier;
import io.rtmlocks.gateway.session.Credential;
import io.rtmlocks.gateway.session.NodeSessions;
import io.rtmlocks.gateway.session.SessionRegistry;
import io.rtmlocks.gateway.session.Signatures;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.sim.scripted.MisbehaviourSimulation;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.Envelope;
import io.rtmlocks.wire.RequestFrame;
import java.io.ByteArrayInputStream;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What {@link CoverageFuzzSuite} feeds with bytes. A target throws if the service does anything but serve or refuse them. */
public enum FuzzTarget {

    /** A frame of a WebSocket or of the HTTP fallback. */
    FRAME(
            FuzzTarget::readFrame,
            texts(
                    "{\"id\":1,\"op\":\"login\",\"userId\":\"a\",\"token\":\"t\","
                            + "\"resumeToken\":\"r\",\"attempt\":1,\"reloadMs\":5,\"urgent\":true}",
                    "{\"id\":2,\"op\":\"acquireLock\",\"channel\":\"c\",\"lockNames\":[\"a\",7],"
                            + "\"retry\":true,\"takeOver\":{\"own\":true}}",
                    "{\"id\":3e0,\"op\":\"setChannelMetadata\",\"channel\":\"\\u00e9\","
                            + "\"data\":[{\"key\":\"k\",\"value\":\"v\",\"revision\":-1}]}",
                    "{\"op\":\"heartbeat\",\"n\":1,\"visible\":false}")),

    /** The first line of a request of the HTTP fallback. */
    ENVELOPE(
            FuzzTarget::readEnvelope,
            texts(
                    "{\"connectionId\":\"node.n/x\",\"received\":1,\"sent\":2,\"stream\":true,\"timeoutMs\":5,\"close\":1000}")),

    /** The header and the claims of a login token, on two lines. They get a valid signature, so that all checks are reached. */
    LOGIN_TOKEN(
            FuzzTarget::verifyToken,
            texts("{\"alg\":\"HS256\",\"typ\":\"JWT\",\"kid\":\"k\"}\n"
                    + "{\"sub\":\"a\",\"iat\":1,\"nbf\":1,\"exp\":2000,\"aud\":[\"x\"],"
                    + "\"allow\":[\"c/l*=get,acquire\"],\"atMost\":[\"c=2\"]}")),

    /** A resume token, as it is and as the content of one with a valid signature. */
    RESUME_TOKEN(FuzzTarget::verifyResumeToken, texts("session\na\n1\nnode.n\nrandom", "YQ.YQ", "a\nkey")),

    /** All that a client sends on one TCP connection, see {@link RawConnections}. */
    CONNECTION(RawConnections::send, RawConnections.examples()),

    /** The choices of a user who sends valid frames in any order, see {@link MisbehaviourSimulation}. */
    FRAME_SEQUENCE(FuzzTarget::misbehave, randomInputs());

    private static final String SECRET = "s".repeat(32);
    private static final Signatures SIGNATURES = new Signatures(List.of(SECRET));
    private static final TokenVerifier TOKENS = new TokenVerifier(
            EnumSet.allOf(TokenAlgorithm.class), ClaimRules.of("", ""), () -> List.of(TokenKey.ofSecret(SECRET)));
    private static final SessionRegistry SESSIONS =
            new SessionRegistry(List.of(SECRET), new NodeSessions(), "node.n", new Random(0));

    private final Consumer<byte[]> target;
    private final List<byte[]> examples;

    FuzzTarget(Consumer<byte[]> target, List<byte[]> examples) {
        this.target = target;
        this.examples = examples;
    }

    /** Jazzer calls this before its clock starts, so loading the classes does not take the time for fuzzing. */
    public static void fuzzerInitialize() {
        chosen().examples.forEach(chosen()::run);
    }

    /** Jazzer calls this. */
    public static void fuzzerTestOneInput(byte[] input) {
        chosen().run(input);
    }

    private static FuzzTarget chosen() {
        return valueOf(System.getProperty("rtm.fuzz.target"));
    }

    void run(byte[] input) {
        target.accept(input);
    }

    /** From which the fuzzer starts. */
    List<byte[]> examples() {
        return examples;
    }

    private static List<byte[]> texts(String... texts) {
        return Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList();
    }

    private static List<byte[]> randomInputs() {
        Random random = new Random(0);
        return IntStream.of(100, 400)
                .mapToObj(length -> {
                    byte[] input = new byte[length];
                    random.nextBytes(input);
                    return input;
                })
                .toList();
    }

    private static void readFrame(byte[] input) {
        try {
            RequestFrame frame = RequestFrame.read(new String(input, UTF_8));
            assertThat(frame.lockCount() + frame.itemCount()).isNotNegative();
            if (frame.operation().concernsChannel()) {
                frame.toRequest();
                frame.ticket();
            } else if (frame.operation() == Operation.HEARTBEAT) {
                frame.heartbeatNumber();
                frame.isVisible();
            } else if (frame.operation() == Operation.LOGIN) {
                frame.userId();
                frame.token();
                frame.resumeToken();
                frame.loginAttempt();
                frame.loginOptions();
                frame.isUrgent();
            }
        } catch (BadFrameException refusal) {
            assertThat(refusal.reason()).isNotBlank();
        }
    }

    private static void readEnvelope(byte[] input) {
        try {
            Envelope.read(new String(input, UTF_8));
        } catch (BadFrameException refusal) {
            assertThat(refusal.reason()).isNotBlank();
        }
    }

    private static void verifyToken(byte[] input) {
        String text = new String(input, UTF_8);
        int end = Math.max(0, text.indexOf('\n'));
        String content = base64(text.substring(0, end).getBytes(UTF_8)) + "."
                + base64(text.substring(end).getBytes(UTF_8));
        for (String token : List.of(text, content + "." + SIGNATURES.sign(content.getBytes(UTF_8)))) {
            try {
                TOKENS.verify(token, 1_000_000);
            } catch (LoginRefusedException refusal) {
                assertThat(refusal.reason()).isNotBlank();
            }
        }
    }

    private static void verifyResumeToken(byte[] input) {
        String token = new String(input, UTF_8);
        assertThat(SESSIONS.verify(token, "a")).isNull();
        Credential signed = SESSIONS.verify(base64(input) + "." + SIGNATURES.sign(input), "a");
        if (signed != null) {
            SESSIONS.findElsewhere(signed);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static void misbehave(byte[] input) {
        ByteArrayInputStream choices = new ByteArrayInputStream(input);
        MisbehaviourSimulation simulation =
                new MisbehaviourSimulation(0, 1, bound -> Math.floorMod(choices.read(), bound));
        while (choices.available() > 0) {
            simulation.takeTurn();
        }
        simulation.finish();
    }
}
