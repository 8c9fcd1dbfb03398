// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.js.NodeRuntime;
import io.rtmlocks.js.TypeScriptCompiler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/**
 * A folder with the tests, examples and manual of a release, but with the product of this build. The tests find everything at its usual
 * path. The release's own product is never built.
 */
final class MixedCheckout {
    private static final String CREATE = """
            rm -rf "$0"
            mkdir -p "$0/reports" "$0/target/test-classes" target/npm
            git archive "$1" -- . ':!src/main' | tar x -C "$0"
            tar c package.json src/main | tar x -C "$0"
            git archive "$1" -- 'src/main/*.md' | tar x -C "$0"
            cp -r "$0"/src/test/resources/* "$0/target/test-classes"
            ln -s "$PWD"/target/{classes,node,npm} "$0/target"
            """;

    /** Up to 1.1.0, these internal packages were at the top level. The release's fixtures import them, and some tests are in them. */
    private static final String NEST_PACKAGES = """
            cd "$0/src/test/java/io/rtmlocks"
            for new in lock/version shard/{log,raft,storage,webhook} gateway/{api,budget} node/{admin,ops} \
                support/{text,time,tls,reload,outbound}; do
              old=${new#*/}
              mkdir -p "${new%/*}"
              [ ! -d "$old" ] || mv "$old" "$new"
              renames+="s/io[.]rtmlocks[.]$old([.;])/io.rtmlocks.${new%/*}.$old\\1/g;"
            done
            find "$0/src/test" -name '*.java' -exec sed -Ei "$renames" {} +
            """;

    /** The classes that only the configuration of JUnit or Logback refers to. */
    private static final List<String> LOADED_BY_NAME = List.of("PatientWaits", "ConsensusFailures");

    private final ProgramGroup group;
    private final Path root;

    private MixedCheckout(ProgramGroup group) {
        this.group = group;
        this.root = Path.of("target/released-programs", group.name()).toAbsolutePath();
    }

    /** Runs the group in a new checkout. Throws if its Java tests do not compile, or if a test runner writes no report. */
    static List<TestResult> run(ProgramGroup group) throws Exception {
        MixedCheckout checkout = new MixedCheckout(group);
        checkout.runShell(CREATE);
        checkout.applyReplacements();
        checkout.runShell(NEST_PACKAGES);
        List<TestResult> results = new ArrayList<>(checkout.runJavaTests());
        results.addAll(checkout.runTypeTests());
        // Must come last, because it replaces the current type declarations.
        results.addAll(checkout.runNodeTests());
        return results;
    }

    private void applyReplacements() throws IOException {
        for (ProgramGroup.Replacement replacement : group.replacements()) {
            Path file = root.resolve("src/test/" + replacement.file());
            String content = Files.readString(file);
            assertThat(content)
                    .withFailMessage("%s: no match for %s", group, replacement)
                    .contains(replacement.text());
            Files.writeString(file, content.replace(replacement.text(), replacement.by()));
        }
    }

    private List<TestResult> runJavaTests() throws Exception {
        List<String> classes = testsEndingIn("Test").stream()
                .map(name -> "io.rtmlocks." + name)
                .toList();
        if (classes.isEmpty()) {
            return List.of();
        }
        String classPath = Stream.of(System.getProperty("java.class.path").split(":"))
                .filter(entry -> entry.endsWith(".jar"))
                .collect(
                        joining(":", root + "/target/test-classes:" + root + "/target/classes:", ":" + junitConsole()));
        compile(classes, classPath);

        List<String> command = new ArrayList<>(List.of(PackagedJar.JAVA));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", classPath, "org.junit.platform.console.ConsoleLauncher", "execute"));
        command.addAll(List.of("--reports-dir=reports", "--details=testfeed", "--disable-ansi-colors"));
        classes.forEach(name -> command.add("--select-class=" + name));
        group.excluded().forEach(name -> command.add("--exclude-methodname=.*#" + name));
        execute(command, "java");
        return TestResult.read(
                root.resolve("reports/TEST-junit-jupiter.xml"), name -> name.replace("io.rtmlocks.", ""));
    }

    /** Compiles only these classes and what they use. The release's other tests may depend on internals that have changed. */
    private void compile(List<String> classes, String classPath) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8", "-cp", classPath));
        arguments.addAll(List.of("-sourcepath", root + "/src/test/java:" + root + "/src/test/integrations"));
        arguments.addAll(List.of("-d", root + "/target/test-classes"));
        List<String> sources = Stream.concat(LOADED_BY_NAME.stream(), classes.stream())
                .map(name -> name.replace('.', '/') + ".java")
                .toList();
        try (Stream<Path> files = Files.walk(root.resolve("src/test"))) {
            files.filter(file -> sources.stream().anyMatch(file::endsWith))
                    .forEach(file -> arguments.add(file.toString()));
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertThat(status).as("%s does not compile: %s", group, errors).isZero();
    }

    private static Path junitConsole() throws IOException, InterruptedException {
        String name = "junit-platform-console-standalone";
        String version = Test.class.getPackage().getImplementationVersion();
        Path jar = Path.of("target/dependency", name + "-" + version + ".jar");
        if (!Files.exists(jar)) {
            Programs.run("mvn", "-B", "-q", "dependency:copy", "-Dartifact=org.junit.platform:" + name + ":" + version);
        }
        return jar.toAbsolutePath();
    }

    private List<TestResult> runTypeTests() throws Exception {
        List<TestResult> results = new ArrayList<>();
        for (String file : testsEndingIn(".ts")) {
            NodeRuntime.Outcome outcome = TypeScriptCompiler.unpackedInto(root.resolve("target/typescript"))
                    .check(root.resolve("src/main/js/tsconfig.json"), List.of(root.resolve("src/test/js/" + file)));
            results.addAll(
                    outcome.exitCode() == 0
                            ? List.of(new TestResult(file, ""))
                            : TestResult.failed(file, outcome.output()));
        }
        return results;
    }

    private List<TestResult> runNodeTests() throws Exception {
        List<String> files = testsEndingIn(".js");
        if (!files.isEmpty()) {
            // examples.test.js reads its examples from the declarations.
            runShell("git archive \"$1\" -- 'src/main/js/*.d.ts' | tar x -C \"$0\"");
        }
        List<TestResult> results = new ArrayList<>();
        for (String file : files) {
            Path report = root.resolve("reports/" + file + ".xml");
            List<String> command =
                    new ArrayList<>(List.of(NodeRuntime.executable().toString()));
            command.addAll(List.of("--test-reporter=junit", "--test-reporter-destination=" + report));
            group.excluded().forEach(name -> command.add("--test-skip-pattern=^" + name + "$"));
            command.add("src/test/js/" + file);
            boolean hasPassed = execute(command, file);
            List<TestResult> reported = Files.exists(report) ? TestResult.read(report, name -> file) : List.of();
            results.addAll(reported);
            // The report omits errors outside of tests, such as a failed import.
            if (!hasPassed
                    && reported.stream().allMatch(result -> result.failure().isEmpty())) {
                results.addAll(TestResult.failed(file, Files.readString(outputOf(file))));
            }
        }
        return results;
    }

    private List<String> testsEndingIn(String suffix) {
        return group.tests().stream().filter(test -> test.endsWith(suffix)).toList();
    }

    /** Runs a script in the real checkout, with this folder as {@code $0} and the release's commit as {@code $1}. */
    private void runShell(String script) throws IOException, InterruptedException {
        Programs.run("bash", "-eo", "pipefail", "-c", script, root.toString(), group.commit());
    }

    /** Returns whether the command succeeded. A timeout of the calling test ends it. */
    private boolean execute(List<String> command, String name) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(outputOf(name).toFile())
                .start();
        try {
            return process.waitFor() == 0;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private Path outputOf(String name) {
        return root.resolve("reports/" + name + "-output.txt");
    }
}
