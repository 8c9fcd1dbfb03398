// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.rtmlocks.Main;
import io.rtmlocks.config.ConfigKey;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.Metric;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import picocli.CommandLine;

/**
 * Lists the settings, metrics, log events, health routes, commands and options of a release. It runs on the jar of that release, so it can
 * use only methods that the previous release has too.
 */
final class Vocabulary {
    /** A string constant of a class file, which follows its tag and its length. */
    private static final Pattern ROUTE = Pattern.compile("(?s)\\x01\\x00.(/health/[a-z]+|/metrics)");

    private Vocabulary() {}

    static List<String> of(Path jar) throws IOException, InterruptedException {
        String classPath = jar + File.pathSeparator + "target/test-classes";
        return Programs.run(PackagedJar.JAVA, "-cp", classPath, Vocabulary.class.getName(), jar.toString())
                .lines()
                .toList();
    }

    public static void main(String... arguments) throws IOException {
        for (ConfigKey key : ConfigKey.values()) {
            System.out.println("setting " + key.path());
            System.out.println("variable " + key.environmentVariable());
        }
        for (Metric metric : Metric.values()) {
            System.out.println("metric " + metric.prometheusName());
            metric.labels()
                    .forEach(label ->
                            System.out.println("label " + label.prometheusName() + " of " + metric.prometheusName()));
        }
        for (LogEvent event : LogEvent.values()) {
            System.out.println("log event " + event.eventName());
        }
        // Found by its simple name, because its package differs between releases.
        try (ZipFile jar = new ZipFile(arguments[0])) {
            ZipEntry code = jar.stream()
                    .filter(each -> each.getName().endsWith("/ManagementVerticle.class"))
                    .findAny()
                    .orElseThrow();
            ROUTE.matcher(new String(jar.getInputStream(code).readAllBytes(), ISO_8859_1))
                    .results()
                    .forEach(route -> System.out.println("route " + route.group(1)));
        }
        print(Main.commandLine(Map.of()));
    }

    private static void print(CommandLine command) {
        String name = command.getCommandSpec().qualifiedName();
        System.out.println("command " + name);
        command.getCommandSpec()
                .optionsMap()
                .keySet()
                .forEach(option -> System.out.println("option " + option + " of " + name));
        command.getSubcommands().values().forEach(Vocabulary::print);
    }
}
