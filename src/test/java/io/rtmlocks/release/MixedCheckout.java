// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MavenJars;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.js.NodeRuntime;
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
 * A folder with the manual, the examples and the tests of the previous release, but with the product of this build and the harness that
 * starts its nodes. The tests find everything at its usual path. The release's own product is never built.
 */
final class MixedCheckout {
    private static final String CREATE = """
            rm -rf "$0"
            mkdir -p "$0/reports" "$0"/target/{test-classes,node} target/npm
            git archive "$1" -- . ':!src/main' | tar x -C "$0"
            tar c package.json src/main src/test/java/io/rtmlocks/{harness,node/TestNodes.java} | tar x -C "$0"
            git archive "$1" -- 'src/main/*.md' | tar x -C "$0"
            # This test builds an internal record, which has gained a component.
            sed -i '/new LockView.OwnerView(/s/null)/null, false)/' "$0/src/test/java/io/rtmlocks/docs/TicketRecipesTest.java"
            cp -r "$0"/src/test/resources/* "$0/target/test-classes"
            ln -s "$PWD"/target/{classes,npm} "$0/target"
            ln -s "$PWD/src/node_modules" "$0/src"
            # The tests of 2.0.0 take esbuild from target/node, and their other JavaScript libraries from jars.
            ln -s "$PWD/src/node_modules/.bin/esbuild" "$0/target/node"
            mvn -B -q -f "$0" dependency:copy-dependencies -DincludeGroupIds=org.webjars.npm,com.deque.html.axe-core
            """;

    /** These test cases run no listing. One compares version numbers, and the other runs the release's own tests of the Django package. */
    private static final List<String> EXCLUDED = List.of("dependency_isThatOfThePom", "testsOfTheShop_pass");

    /** The classes that only the configuration of JUnit or Logback refers to. */
    private static final List<String> LOADED_BY_NAME = List.of("PatientWaits", "ConsensusFailures");

    private final Path root;

    MixedCheckout(String name) {
        this.root = Path.of("target/previous-listings", name).toAbsolutePath();
    }

    /**
     * Runs tests in a new checkout. Throws if they do not compile, or if a test runner writes no report.
     *
     * @param tests Java classes below {@code io.rtmlocks}, and files in {@code src/test/js}
     */
    List<TestResult> run(List<String> tests) throws Exception {
        runShell(CREATE);
        List<TestResult> results = new ArrayList<>(runJavaTests(endingIn("Test", tests)));
        // Must come last, because it replaces the current type declarations.
        results.addAll(runNodeTests(endingIn(".js", tests)));
        return results;
    }

    private List<TestResult> runJavaTests(List<String> names) throws Exception {
        List<String> classes = names.stream().map(name -> "io.rtmlocks." + name).toList();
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
        command.addAll(List.of(
                "-cp", classPath + ":target/dependency/*", "org.junit.platform.console.ConsoleLauncher", "execute"));
        command.addAll(List.of("--reports-dir=reports", "--details=testfeed", "--disable-ansi-colors"));
        classes.forEach(name -> command.add("--select-class=" + name));
        EXCLUDED.forEach(name -> command.add("--exclude-methodname=.*#" + name));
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
        assertThat(status).as("%s does not compile: %s", root, errors).isZero();
    }

    private static Path junitConsole() throws IOException, InterruptedException {
        String version = Test.class.getPackage().getImplementationVersion();
        return MavenJars.of("org.junit.platform", "junit-platform-console-standalone", version);
    }

    private List<TestResult> runNodeTests(List<String> files) throws Exception {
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

    private static List<String> endingIn(String suffix, List<String> tests) {
        return tests.stream().filter(test -> test.endsWith(suffix)).toList();
    }

    /** Runs a script in the real checkout, with this folder as {@code $0} and the release's commit as {@code $1}. */
    private void runShell(String script) throws IOException, InterruptedException {
        String commit =
                Programs.run("src/build/previous-release.sh", "--commit").strip();
        Programs.run("bash", "-eo", "pipefail", "-c", script, root.toString(), commit);
    }

    /** Returns whether the command succeeded. A timeout of the calling test ends it. */
    private boolean execute(List<String> command, String name) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment()
                .put("PLAYWRIGHT_NODEJS_PATH", NodeRuntime.executable().toString());
        Process process = builder.directory(root.toFile())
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
