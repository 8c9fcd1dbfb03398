// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.js;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The JavaScript tests pass in Node, and the JSDoc types of the SDK and of the manual's build hold. */
class JavaScriptTest {
    private static final Path SDK = Path.of("src/main/js");
    private static final Path SDK_TESTS = Path.of("src/test/js");
    private static final Path MANUAL = Path.of("src/manual");
    private static final Path TYPESCRIPT_OPTIONS = SDK.resolve("tsconfig.json");

    /** What the SDK takes from packages that an app brings. */
    static final String PEERS = """
            declare module "jose" {
              export const SignJWT: any, createRemoteJWKSet: any, customFetch: any, jwtVerify: any;
            }
            declare module "react" {
              export const createElement: any, useEffect: any, useRef: any, useMemo: any, useState: any, useSyncExternalStore: any;
            }
            declare module "vue" {
              export interface Ref<T> { value: T }
              export const computed: any, getCurrentInstance: any, getCurrentScope: any, nextTick: any, onActivated: any,
                onDeactivated: any, onMounted: any, onScopeDispose: any, shallowRef: any, toRaw: any, unref: any, watch: any,
                defineComponent: any, h: any, onBeforeUnmount: any, effectScope: any, ref: any, effect: any,
                isReactive: any, isRef: any, reactive: any;
            }
            """;

    /** Those without seeds that compute for many seconds, in virtual time. */
    static List<Path> longSdkTests() {
        return Stream.of("backlog", "batch-work", "save-machine", "traces")
                .map(name -> SDK_TESTS.resolve(name + ".test.js"))
                .toList();
    }

    static List<Path> sdkTests() throws IOException {
        List<Path> files = new ArrayList<>(filesUnder(SDK_TESTS, ".test.js"));
        files.removeAll(longSdkTests());
        files.removeAll(randomizedSdkTests());
        return files;
    }

    static List<Path> randomizedSdkTests() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path file : filesUnder(SDK_TESTS, ".test.js")) {
            if (Files.readString(file).contains("/seeds.js")) {
                files.add(file);
            }
        }
        return files;
    }

    /** Separate from the others, so that {@code .ci/deep} can select them. */
    @ParameterizedTest
    @MethodSource("randomizedSdkTests")
    @Timeout(value = 65, unit = TimeUnit.MINUTES)
    @Tag(Tags.SLOW)
    @Tag(Tags.SIMULATION)
    void randomizedSdkTest_passes(Path file) throws Exception {
        sdkTest_passes(file);
    }

    @ParameterizedTest
    @MethodSource("longSdkTests")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    @Tag(Tags.SIMULATION)
    void longSdkTest_passes(Path file) throws Exception {
        sdkTest_passes(file);
    }

    @ParameterizedTest
    @MethodSource("sdkTests")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void sdkTest_passes(Path file) throws Exception {
        NodeRuntime.Outcome outcome = NodeRuntime.run(List.of("--test-reporter=spec", file.toString()));
        System.out.print(outcome.output());

        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }

    @Test
    @Tag(Tags.SLOW)
    void sdkTypes_areValid(@TempDir Path directory) throws Exception {
        List<Path> sources = new ArrayList<>(filesUnder(SDK, ".js", ".d.ts"));
        sources.addAll(filesUnder(Path.of("src/main/python/rtm_locks"), ".js"));
        sources.add(SDK_TESTS.resolve("api.types.ts"));
        sources.add(Files.writeString(directory.resolve("peers.d.ts"), PEERS));

        NodeRuntime.Outcome outcome = TypeScriptCompiler.CURRENT.check(TYPESCRIPT_OPTIONS, sources);

        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }

    @Test
    @Tag(Tags.SLOW)
    void typesOfTheManualsBuild_areValid() throws Exception {
        NodeRuntime.Outcome outcome =
                TypeScriptCompiler.CURRENT.check(MANUAL.resolve("tsconfig.json"), filesUnder(MANUAL, ".js", ".d.ts"));

        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }

    /** Each as the body of a function of its own, which finds what the examples take for granted. */
    @Test
    @Tag(Tags.SLOW)
    void examplesInTypeDeclarations_areValid(@TempDir Path directory) throws Exception {
        Path types = SDK.resolve("rtm-locks.d.ts").toAbsolutePath();
        StringBuilder script =
                new StringBuilder("import RTM, { LockLostError, type Grant, type LockWantedEvent } from '%s';%n"
                        .formatted(types.toString().replace(".d.ts", ".js")));
        script.append("declare const rtm: RTM, token: string, fetchToken: () => Promise<string>;\n")
                .append("declare const show: (place: number) => void, save: (token?: number) => Promise<void>;\n")
                .append("declare const later: () => void, render: (event: unknown) => void;\n")
                .append("declare const move: (...tokens: number[]) => Promise<void>;\n")
                .append(
                        "declare const warn: (text: string) => void, badge: (state: string, reason: string) => void;\n");
        int examples = 0;
        for (String comment : Files.readString(types).split("\\*/")) {
            String text =
                    comment.substring(Math.max(0, comment.lastIndexOf("/**"))).replaceAll("\\n +\\* ?", "\n");
            for (String example : Stream.of(text.split("@example")).skip(1).toList()) {
                String parameters = example.contains("const grant") ? "" : "grant: Grant";
                script.append("async function example%s(%s) {%n%s%n}%n".formatted(examples++, parameters, example));
            }
        }
        Path scriptFile = Files.writeString(directory.resolve("examples.ts"), script);

        NodeRuntime.Outcome outcome = TypeScriptCompiler.CURRENT.check(TYPESCRIPT_OPTIONS, List.of(scriptFile));

        assertThat(examples).isGreaterThan(30);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }

    private static List<Path> filesUnder(Path directory, String... endings) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> Stream.of(endings).anyMatch(file.toString()::endsWith))
                    .filter(file -> !file.toString().contains("node_modules") && !file.startsWith(SDK.resolve("dist")))
                    .sorted()
                    .toList();
        }
    }
}
