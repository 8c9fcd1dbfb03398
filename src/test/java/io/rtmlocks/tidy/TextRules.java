// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.tidy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rules for the lines and names of files. Each returns its findings. */
final class TextRules {
    static final int FILE_LINES_MAX = 400;
    static final int LINE_CHARS_MAX = 140;
    static final String LICENCE_LINE = "// SPDX-License-Identifier: Apache-2.0";

    /** The allowed entries in the top folder of the repository, besides dot files. */
    private static final Set<String> TOP_LEVEL_ENTRIES =
            Set.of("pom.xml", "src", "conf", "web-demo", "README.md", "LICENSE", "NOTICE", "package.json", "target");

    /** A type in a page, with or without its package: {@code `lock/LockTable`}. */
    private static final Pattern NAMED_TYPE = Pattern.compile("`(?:[a-z.]+/)?([A-Z]\\w*[a-z]\\w*)`");

    private static final Pattern NAMED_SCRIPT = Pattern.compile("`([\\w/.-]+[.]m?js)`");
    private static final Pattern DECLARED_TYPE = Pattern.compile("\\b(?:class|interface|record|enum) ([A-Z]\\w*)");

    private static final Pattern TODO_MARKER = Pattern.compile("\\b(TO[D]O|FIX[M]E|X[X]X)\\b");

    private TextRules() {}

    /** Reports files over the limit without a reason, and reasons that are no longer needed. */
    static List<String> longFiles(List<TextFile> files, Map<String, String> reasons) {
        Set<String> tooLong = files.stream()
                .filter(file -> file.lines().size() > FILE_LINES_MAX)
                .map(file -> file.path().toString())
                .collect(Collectors.toSet());
        Stream<String> unexplained = tooLong.stream()
                .filter(path -> !reasons.containsKey(path))
                .map(path -> "%s: over %d lines. Split it by what changes together.".formatted(path, FILE_LINES_MAX));
        Stream<String> obsolete = reasons.keySet().stream()
                .filter(path -> !tooLong.contains(path))
                .map(path -> "%s: not over %d lines. Remove its exception.".formatted(path, FILE_LINES_MAX));
        return Stream.concat(unexplained, obsolete).sorted().toList();
    }

    static List<String> wideLines(TextFile file) {
        return IntStream.range(0, file.lines().size())
                .filter(i -> file.lines().get(i).length() > LINE_CHARS_MAX)
                .mapToObj(i -> file.finding(i + 1, "over " + LINE_CHARS_MAX + " characters", "Break the line"))
                .toList();
    }

    static List<String> todoMarkers(TextFile file) {
        List<String> findings = new ArrayList<>();
        for (int i = 0; i < file.lines().size(); i++) {
            Matcher marker = TODO_MARKER.matcher(file.lines().get(i));
            if (marker.find()) {
                findings.add(file.finding(i + 1, marker.group(), "Do it now, or file an issue"));
            }
        }
        return findings;
    }

    /** Reports types that a page names and no source declares. */
    static List<String> unknownTypes(TextFile page, Set<String> declaredTypes) {
        List<String> findings = new ArrayList<>();
        for (int i = 0; i < page.lines().size(); i++) {
            Matcher type = NAMED_TYPE.matcher(page.lines().get(i));
            while (type.find()) {
                if (!declaredTypes.contains(type.group(1))) {
                    findings.add(
                            page.finding(i + 1, type.group(1) + " is no type of the sources", "Name the present one"));
                }
            }
        }
        return findings;
    }

    /** Reports scripts that a page names by a path with which no file ends. */
    static List<String> unknownScripts(TextFile page, List<TextFile> scripts) {
        return IntStream.range(0, page.lines().size())
                .boxed()
                .flatMap(i -> NAMED_SCRIPT
                        .matcher(page.lines().get(i))
                        .results()
                        .map(match -> match.group(1))
                        .filter(name -> scripts.stream()
                                .noneMatch(script -> script.path().endsWith(name)))
                        .map(name -> page.finding(i + 1, name + " is no file of the sources", "Name the present one")))
                .toList();
    }

    static Set<String> declaredTypes(List<TextFile> sources) {
        return sources.stream()
                .flatMap(source -> source.lines().stream())
                .flatMap(line -> DECLARED_TYPE.matcher(line).results())
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }

    static List<String> missingLicence(TextFile file) {
        boolean hasLicence = !file.lines().isEmpty() && file.lines().get(0).equals(LICENCE_LINE);
        return hasLicence ? List.of() : List.of(file.finding(1, "no licence line", "Begin with " + LICENCE_LINE));
    }

    static List<String> unknownTopLevelEntries(List<String> names) {
        return names.stream()
                .filter(name -> !TOP_LEVEL_ENTRIES.contains(name) && !name.startsWith(".") && !name.endsWith(".iml"))
                .map(name -> name + ": not an entry of the top level. Put it under src, conf or web-demo.")
                .sorted()
                .toList();
    }

    /** Reports packages without a {@code package-info.java} that has a Javadoc and {@code @NullMarked}. */
    static List<String> undocumentedPackages(List<TextFile> files) {
        Map<String, List<TextFile>> packages = files.stream()
                .collect(Collectors.groupingBy(file -> file.path().getParent().toString()));
        return packages.entrySet().stream()
                .filter(entry -> entry.getValue().stream().noneMatch(TextRules::isPackageDocumentation))
                .map(entry -> entry.getKey() + ": add a package-info.java with a sentence of Javadoc and @NullMarked.")
                .sorted()
                .toList();
    }

    private static boolean isPackageDocumentation(TextFile file) {
        return file.name().equals("package-info.java")
                && file.lines().stream().anyMatch(line -> line.startsWith("/**"))
                && file.lines().contains("@NullMarked");
    }
}
