// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MavenJars;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.js.NodeRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clients that OpenAPI Generator makes with its defaults compile, and work with a node. Downloads with Maven and npm. */
@Tag(Tags.EXTERNAL)
class OpenApiGeneratorSuite {
    private static final String DEPENDENCY_PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:";
    private static final Path PROGRAMS =
            Path.of("src/test/resources/generated-clients").toAbsolutePath();
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    @AutoClose
    private final RunningNode node = RunningNode.withoutRateLimits("journal.channels", "*");

    private final String url = "http://127.0.0.1:" + node.port();

    @TempDir
    private Path project;

    private String run(String... command) throws Exception {
        return Programs.run(new ProcessBuilder(command).directory(project.toFile()));
    }

    private void generate(String generator, Path description) throws Exception {
        run(
                "java",
                QUICK_START,
                "-jar",
                MavenJars.of("org.openapitools", "openapi-generator-cli", "7.27.0")
                        .toString(),
                "generate",
                "-g",
                generator,
                "-i",
                description.toAbsolutePath().toString());
    }

    /** @return the class path of the client */
    private String compileJavaClient(Path description) throws Exception {
        generate("java", description);
        run("mvn", "-q", "-B", DEPENDENCY_PLUGIN + "build-classpath", "-Dmdep.outputFile=libraries");
        String libraries = Files.readString(project.resolve("libraries"));
        try (Stream<Path> files = Files.walk(project.resolve("src/main/java"))) {
            Files.write(
                    project.resolve("sources"),
                    files.filter(Files::isRegularFile)
                            .map(file -> project.relativize(file).toString())
                            .toList());
        }
        run("javac", "-J" + QUICK_START, "-encoding", "UTF-8", "-cp", libraries, "-d", "classes", "@sources");
        return "classes:" + libraries;
    }

    @Test
    void javaClient_callsEveryOperation() throws Exception {
        String classPath = compileJavaClient(ApiDescription.FILE);

        assertThat(run(
                                "java",
                                QUICK_START,
                                "-cp",
                                classPath,
                                PROGRAMS.resolve("Shop.java").toString(),
                                url)
                        .lines())
                .containsExactly("ann", "sold", "0", "409", "409", "0", "2");
    }

    @Test
    void javaClientOfTheAdministration_findsAndDisconnectsAnOwner() throws Exception {
        String classPath = compileJavaClient(Path.of("src/main/resources/admin/openapi.yaml"));
        node.login("ann").callLock("acquireLock", "a", "create", true);
        String management = "http://127.0.0.1:" + node.node().managementPort();

        assertThat(run(
                                "java",
                                QUICK_START,
                                "-cp",
                                classPath,
                                PROGRAMS.resolve("Operator.java").toString(),
                                management)
                        .lines())
                .containsExactly("ann", "1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"typescript-fetch", "typescript-axios"})
    void typeScriptClient_takesAndCommitsALease(String generator) throws Exception {
        generate(generator, ApiDescription.FILE);
        NodeRuntime.install(project, "typescript@7.1.2", "axios@1.23.0");
        Files.writeString(project.resolve("package.json"), "{}");
        Files.copy(PROGRAMS.resolve(generator + ".ts"), project.resolve("shop.ts"));
        String nodeJs = NodeRuntime.executable().toAbsolutePath().toString();
        run(nodeJs, "node_modules/typescript/bin/tsc", "--strict", "--skipLibCheck", "--module", "node16", "shop.ts");

        assertThat(run(
                                nodeJs,
                                "--no-warnings",
                                "-e",
                                "require('./shop.js').buy(process.argv[1]).then(console.log)",
                                url)
                        .lines())
                .containsExactly("a");
    }
}
