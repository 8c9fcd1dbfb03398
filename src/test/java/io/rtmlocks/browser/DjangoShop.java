// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.browser.lifecycle.AppSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The project in {@code src/test/python}, outside the checkout, with the Django package as pip installs it. */
final class DjangoShop {

    private static final String PYTHON = System.getProperty("rtm.python", "/usr/bin/python3");

    /** A listing of the guide whose first line names a file of the shop. */
    private static final Pattern LISTING =
            Pattern.compile("(?s)```\\w+\n\\{?# (views.py|templates/\\S+)[^\n]*\n(.*?)```");

    private final Path folder;
    private final int nodePort;

    DjangoShop(Path folder, int nodePort) throws IOException {
        this.folder = folder;
        this.nodePort = nodePort;
        run("cp", "-r", Path.of("src/main/python").toAbsolutePath().toString(), "package");
        run("cp", "-r", Path.of("src/test/python").toAbsolutePath() + "/.", ".");
        run(
                PYTHON,
                "-m",
                "pip",
                "install",
                "--no-index",
                "--no-deps",
                "--no-build-isolation",
                "-t",
                "lib",
                "./package");
        Files.createDirectories(folder.resolve("shop/templates"));
        String guide = Files.readString(Path.of("src/docs/guides/django.md"));
        for (MatchResult listing : LISTING.matcher(guide).results().toList()) {
            Files.writeString(folder.resolve("shop").resolve(listing.group(1)), listing.group(2));
        }
    }

    /** Runs the shop's own tests, and returns their output. */
    String test() throws IOException {
        return run(PYTHON, "-m", "django", "test", "shop");
    }

    /** The process prints its port. */
    Process serve() throws IOException {
        return builder(PYTHON, "serve.py")
                .redirectError(Path.of("target", "django-admin.log").toFile())
                .start();
    }

    private String run(String... command) throws IOException {
        Process process = builder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output;
    }

    private ProcessBuilder builder(String... command) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment()
                .putAll(Map.of(
                        "PYTHONPATH", "lib",
                        "DJANGO_SETTINGS_MODULE", "shop.settings",
                        "RTM_LOCKS_URL", "http://127.0.0.1:" + nodePort,
                        "RTM_AUTH_HMAC_SECRET", AppSite.SECRET,
                        "no_proxy", "127.0.0.1"));
        return builder;
    }
}
