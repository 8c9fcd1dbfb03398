// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.js;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The package that a node serves, unpacked as a package manager does, works in Node and TypeScript. {@code src/test/js/package/matrix.sh}
 * tries it with bundlers and test runners, and {@link PackageManagersSuite} with package managers.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SdkPackageTest {
    private static final Path PROGRAMS = Path.of("src/test/js/package");

    private Path app;
    private RunningNode node;

    @BeforeAll
    void installPackage(@TempDir Path directory) throws Exception {
        app = directory;
        node = RunningNode.with();
        URI url = URI.create("http://127.0.0.1:" + node.port() + "/sdk/rtm-locks.tgz");
        Path tarball = app.resolve("rtm-locks.tgz");
        HttpClient.newHttpClient().send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofFile(tarball));
        Path installed = Files.createDirectories(app.resolve("node_modules/rtm-locks"));
        Programs.run("tar", "xzf", tarball.toString(), "--strip-components=1", "-C", installed.toString());
    }

    @AfterAll
    void stop() {
        node.close();
    }

    /** npm then builds the package itself, with its own Rolldown. */
    @Test
    @Tag(Tags.EXTERNAL)
    void packageFromAGitUrl_hasTheSameBundlesLicenceAndReadme(@TempDir Path directory) throws Exception {
        String install = """
                mkdir "$0/origin" "$0/app" && cp -r --parents .gitignore LICENSE package.json src/*.json src/build src/main/js "$0/origin"
                cd "$0/origin" && git init -q && git add . && git -c user.name=test -c user.email= commit -qm sources
                npm install --prefix "$0/app" --no-audit --no-fund --allow-git=root "git+file://$0/origin"
                test "$(ls "$0/app/node_modules")" = rtm-locks
                cd "$0/app/node_modules/rtm-locks" && served=$1/node_modules/rtm-locks
                diff -rq src/main/js/dist "$served/dist"
                diff LICENSE "$served/LICENSE"
                diff src/main/js/README.md "$served/README.md"
                """;

        Programs.run("sh", "-ec", install, directory.toString(), app.toString());
    }

    @Test
    void packageHasLicenceAndReadme() {
        assertThat(app.resolve("node_modules/rtm-locks/LICENSE")).hasSameTextualContentAs(Path.of("LICENSE"));
        assertThat(app.resolve("node_modules/rtm-locks/README.md")).content().contains("npm install");
    }

    @Test
    void entryPoints_canBeRequired() throws IOException {
        JsonObject exports = new JsonObject(Files.readString(app.resolve("node_modules/rtm-locks/package.json")))
                .getJsonObject("exports");

        assertThat(exports.fieldNames())
                .filteredOn(name -> exports.getValue(name) instanceof JsonObject entry && !entry.containsKey("require"))
                .isEmpty();
    }

    @Test
    @Tag(Tags.EXTERNAL)
    void entryPoints_loadInNodeAndInJest(@TempDir Path project) throws Exception {
        NodeRuntime.install(
                project,
                "jest@30.5.2",
                "jest-environment-jsdom@30.5.2",
                "react@19.3.1",
                "vue@3.5.49",
                app.resolve("rtm-locks.tgz").toString());
        Path program = Files.copy(PROGRAMS.resolve("entry-points.mjs"), project.resolve("entry-points.mjs"));
        Files.copy(PROGRAMS.resolve("entry-points.cjs"), project.resolve("entry-points.test.cjs"));
        String jest = project.resolve("node_modules/jest/bin/jest.js").toString();
        String configuration = JsonObject.of("rootDir", project.toString(), "transform", JsonObject.of())
                .encode();

        for (List<String> command : List.of(
                List.of(program.toString()),
                List.of(jest, "--config", configuration, "--env=node"),
                List.of(jest, "--config", configuration, "--env=jsdom"))) {
            NodeRuntime.Outcome outcome = NodeRuntime.run(command);
            assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock.cjs", "lock.mjs", "several.cjs", "http.cjs"})
    void nodeProgram_takesALock(String program) throws IOException, InterruptedException {
        assertThat(runOnNode(copyToApp(program)).output()).isEqualToIgnoringNewLines("true");
    }

    /** migrate-from-agora.md shows it. */
    @Test
    @Tag(Tags.SLOW)
    void appThatUsedAgora_compilesAndRuns() throws Exception {
        Path program = copyToApp("agora-after.ts");

        NodeRuntime.Outcome check = compile("nodenext", "nodenext", List.of(program));
        NodeRuntime.Outcome run = runOnNode(copyToApp("agora-after.mjs"));

        assertThat(check.exitCode()).as(check.output()).isZero();
        assertThat(run.output().lines())
                .containsSubsequence("connected", "alice edits", "text: by alice", "bob edits", "text: by bob");
    }

    /** The file's ending decides whether it is compiled to {@code require} or to {@code import}. */
    @ParameterizedTest
    @CsvSource({
        "node10,   commonjs, ts",
        "node16,   node16,   cts mts",
        "nodenext, nodenext, cts mts",
        "bundler,  esnext,   ts",
    })
    @Tag(Tags.SLOW)
    void typeScriptProgram_compiles(String resolution, String module, String endings) throws Exception {
        List<Path> programs = new ArrayList<>();
        for (String ending : endings.split(" ")) {
            programs.add(Files.copy(PROGRAMS.resolve("app.ts"), app.resolve(resolution + "." + ending)));
        }

        NodeRuntime.Outcome outcome = compile(resolution, module, programs);

        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }

    private NodeRuntime.Outcome compile(String resolution, String module, List<Path> programs) throws Exception {
        Path options = Files.writeString(app.resolve("tsconfig.json"), """
                {"compilerOptions": {"moduleResolution": "%s", "module": "%s", "target": "es2022", "types": [],
                 "lib": ["es2022", "dom"], "skipDefaultLibCheck": true, "esModuleInterop": true, "ignoreDeprecations": "6.0"}}
                """.formatted(resolution, module));
        TypeScriptCompiler compiler =
                resolution.equals("node10") ? TypeScriptCompiler.VERSION_6 : TypeScriptCompiler.CURRENT;
        return compiler.check(options, programs);
    }

    private Path copyToApp(String program) throws IOException {
        return Files.copy(PROGRAMS.resolve(program), app.resolve(program));
    }

    private NodeRuntime.Outcome runOnNode(Path program) throws IOException, InterruptedException {
        return NodeRuntime.run(List.of(program.toString(), "ws://127.0.0.1:" + node.port() + "/rtm"));
    }
}
