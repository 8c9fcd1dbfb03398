// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Turns the help of the commands into the sections of cli.md, without examples, details and repetitions. */
final class CommandSections {

    private static final int HELP_COLUMNS = 100;

    /** An option in the help of a command, with the further lines of its description. */
    private static final Pattern OPTION = Pattern.compile("(?m)^ {2,6}-.*\n(?: {8,}.*\n)*");

    /** The title of a section at the end of a long help, such as "Signals:". */
    private static final Pattern TITLE = Pattern.compile("(?m)^([A-Z][a-z ]+):$");

    private static final Pattern EXAMPLE = Pattern.compile("\nExample: .*\n");
    private static final Pattern USAGE = Pattern.compile("Usage: .*(?:\n +.*)*");

    private final Predicate<String> isShared;
    private final Map<String, String> firstCommandByOption = new HashMap<>();
    private final Set<String> printedParagraphs = new HashSet<>();

    /** @param isShared whether the page's table of shared options has this option */
    CommandSections(Predicate<String> isShared) {
        this.isShared = isShared;
    }

    static List<String> optionsOf(CommandLine command) {
        return OPTION.matcher(helpOf(command)).results().map(MatchResult::group).toList();
    }

    /** The lines for a command and its subcommands. A command that only groups others has nothing but its description. */
    List<String> of(CommandLine command, String heading) {
        String name = command.getCommandSpec().qualifiedName().replace("rtm-locks ", "");
        List<String> lines = new ArrayList<>(List.of(heading + " " + name, ""));
        if (command.getSubcommands().isEmpty()) {
            lines.addAll(List.of("```text", shortHelpOf(command, name), "```", ""));
            return lines;
        }
        for (String paragraph : command.getCommandSpec().usageMessage().description()) {
            if (printedParagraphs.add(paragraph)) {
                lines.addAll(List.of(paragraph, ""));
            }
        }
        command.getSubcommands().values().forEach(each -> lines.addAll(of(each, heading + "#")));
        return lines;
    }

    private String shortHelpOf(CommandLine command, String name) {
        String help = helpOf(command);
        Map<String, List<String>> repeatedByCommand = new LinkedHashMap<>();
        for (String option : optionsOf(command)) {
            String first = firstCommandByOption.putIfAbsent(option.strip().replaceAll("\\s+", " "), name);
            if (isShared.test(option)) {
                help = help.replace(option, "");
            } else if (first != null) {
                help = help.replace(option, "");
                repeatedByCommand
                        .computeIfAbsent(first, key -> new ArrayList<>())
                        .add(nameOf(option));
            }
        }
        help = EXAMPLE.matcher(help).replaceAll("");
        help = USAGE.matcher(help).replaceFirst(usage -> Matcher.quoteReplacement(shortUsageOf(command)));
        List<MatchResult> titles = TITLE.matcher(help).results().toList();
        if (!titles.isEmpty()) {
            help = help.substring(0, titles.get(0).start()) + "See --help for: "
                    + String.join(
                            "; ", titles.stream().map(title -> title.group(1)).toList());
        }
        StringBuilder text = new StringBuilder(help.strip());
        repeatedByCommand.forEach((first, options) ->
                text.append("\nAs for ").append(first).append(": ").append(String.join(", ", options)));
        return text.toString();
    }

    /** Names only what is required, and the shared options, which the section does not list. */
    private String shortUsageOf(CommandLine command) {
        List<String> words = new ArrayList<>(List.of(command.getCommandSpec().qualifiedName()));
        for (String option : optionsOf(command)) {
            String name = nameOf(option);
            if (command.getCommandSpec().findOption(name).required()) {
                words.add(name + "=" + command.getCommandSpec().findOption(name).paramLabel());
            } else if (isShared.test(option) && !name.equals("--help")) {
                words.add("[" + name + "]");
            }
        }
        command.getCommandSpec()
                .positionalParameters()
                .forEach(parameter -> words.add(command.getHelp()
                        .parameterLabelRenderer()
                        .renderParameterLabel(parameter, Ansi.OFF, List.of())
                        .toString()));
        return String.join(" ", words);
    }

    private static String nameOf(String option) {
        return option.replaceFirst("(?s).*?(--[\\w-]+).*", "$1");
    }

    private static String helpOf(CommandLine command) {
        return command.setUsageHelpAutoWidth(false)
                .setUsageHelpWidth(HELP_COLUMNS)
                .getUsageMessage(Ansi.OFF)
                .replaceAll(" *\\R", "\n");
    }
}
