// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.browser.lifecycle.AppSite;
import io.rtmlocks.docs.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The project in {@code src/test/python} on PostgreSQL, outside the checkout, with the Django package as pip installs it. */
final class DjangoShop {

    /** One of the environments of {@code .ci/install-django}. */
    private static final String DJANGO = System.getProperty("rtm.django", "current");

    private static final String PYTHON = System.getProperty("rtm.python", "python-django-" + DJANGO);

    /** A listing of the guide whose first line names a file of the shop. */
    private static final Pattern LISTING =
            Pattern.compile("(?s)```\\w+\n\\{?# (views.py|templates/\\S+)[^\n]*\n(.*?)```");

    private final Path folder;
    private final int nodePort;
    private final PostgresServer database;

    DjangoShop(Path folder, Path databaseFolder, int nodePort) throws IOException, InterruptedException {
        this.folder = folder;
        this.nodePort = nodePort;
        install();
        database = new PostgresServer(databaseFolder);
    }

    private void install() throws IOException {
        run(command("cp", "-r", Path.of("src/main/python").toAbsolutePath().toString(), "package"));
        run(command("cp", "-r", Path.of("src/test/python").toAbsolutePath() + "/.", "."));
        String output = run(command(
                PYTHON,
                "-m",
                "pip",
                "install",
                "-v",
                "--no-index",
                "--no-deps",
                "--no-build-isolation",
                "-t",
                "lib",
                "./package"));
        assertThat(output).as("the output of setuptools").doesNotContain("Warning");
        String guide = Files.readString(Path.of("src/docs/guides/django.md"));
        for (MatchResult listing : LISTING.matcher(guide).results().toList()) {
            Files.writeString(folder.resolve("shop").resolve(listing.group(1)), listing.group(2));
        }
    }

    /** Runs the tests of one app, and returns their output. The shop is always installed. */
    String test(String app, String... moreApps) throws IOException {
        ProcessBuilder tests = inProject(command(PYTHON, "-m", "django", "test", app));
        tests.environment().put("MORE_APPS", String.join(" ", moreApps));
        return run(tests);
    }

    /** The process prints its port. */
    Process serve() throws IOException {
        return inProject(command(PYTHON, "serve.py"))
                .redirectError(Path.of("target", "django-admin.log").toFile())
                .start();
    }

    void stop() throws InterruptedException {
        database.close();
    }

    private static String run(ProcessBuilder command) throws IOException {
        Process process;
        try {
            process = command.redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new AssertionError(
                    "Run `.ci/install-django FOLDER " + DJANGO + "`, and add FOLDER/bin to the path.", e);
        }
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output;
    }

    private ProcessBuilder command(String... words) {
        return new ProcessBuilder(words).directory(folder.toFile());
    }

    private ProcessBuilder inProject(ProcessBuilder command) {
        command.environment()
                .putAll(Map.of(
                        "PYTHONPATH",
                        "lib",
                        "PGPORT",
                        String.valueOf(database.port()),
                        "DJANGO_SETTINGS_MODULE",
                        "shop.settings",
                        "RTM_LOCKS_URL",
                        "http://127.0.0.1:" + nodePort,
                        "RTM_AUTH_HMAC_SECRET",
                        AppSite.SECRET,
                        "no_proxy",
                        "127.0.0.1"));
        return command;
    }
}
