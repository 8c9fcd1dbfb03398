// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Main;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.wire.CloseCode;
import io.rtmlocks.wire.ErrorCause;
import io.rtmlocks.wire.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.util.DefaultLocale;
import picocli.CommandLine;

/**
 * The parts of the reference and of the man page that come from the code are up to date. They are checked in, so that a repository browser
 * shows them too. {@code -Drtm.docs.rewrite=true} rewrites them.
 */
@Execution(ExecutionMode.SAME_THREAD)
class GeneratedReferenceTest {

    private static final String ERRORS = "src/docs/reference/errors.md";
    private static final String HELP = "the help of the commands";
    private static final String EXIT_CODES = "the exit codes";
    private static final Pattern LINK_TO_CODE = Pattern.compile("`ErrorCode#(\\w+)`");

    /** An option that this many commands describe in the same words is listed only once. */
    private static final int SHARING_COMMANDS_MIN = 5;

    @Test
    void errorCodes_haveTheirComments() throws IOException {
        Stream<String> rows = Stream.of(ErrorCode.values())
                .map(code -> row(
                        code.number(),
                        "`" + code + "`",
                        commentOn(ErrorCode.class, code.name()),
                        code.isRetryable() ? "yes" : "no"));
        compare(ERRORS, "ErrorCode", table(rows, "code", "name", "meaning", "what the client should do", "retryable"));
    }

    @Test
    void causes_haveTheirComments() throws IOException {
        Stream<String> rows = Stream.of(ErrorCause.values())
                .map(cause -> row("`" + cause + "`", withCodeNumbers(commentOn(ErrorCause.class, cause.name()))));
        compare(ERRORS, "ErrorCause", table(rows, "`detail.cause`", "meaning", "error code"));
    }

    @Test
    void closeCodes_haveTheirComments() throws IOException {
        Stream<String> rows =
                Stream.of(CloseCode.values()).map(code -> row(code.number(), commentOn(CloseCode.class, code.name())));
        compare(ERRORS, "CloseCode", table(rows, "code", "meaning", "what the client should do"));
    }

    @Test
    void times_haveTheirComments() throws IOException, IllegalAccessException {
        List<String> rows = new ArrayList<>();
        for (Field time : Times.class.getFields()) {
            double seconds = time.getInt(null) / (time.getName().endsWith("_SECONDS") ? 1.0 : 1_000.0);
            rows.add(row(
                    commentOn(Times.class, time.getName()),
                    String.valueOf(seconds).replace(".0", "")));
        }
        compare("src/docs/reference/limits.md", "Times", table(rows.stream(), "time", "seconds"));
    }

    /** The order of the options depends on the locale, and {@link Main#main} does not use that of the machine. */
    @Test
    @DefaultLocale("en")
    void commands_haveTheirHelp() throws IOException {
        List<String> options = commands()
                .flatMap(GeneratedReferenceTest::leavesOf)
                .flatMap(command -> CommandSections.optionsOf(command).stream())
                .map(GeneratedReferenceTest::rowOf)
                .toList();
        List<String> shared = options.stream()
                .filter(option -> Collections.frequency(options, option) >= SHARING_COMMANDS_MIN)
                .distinct()
                .toList();
        compare("src/docs/reference/cli.md", "the shared options", table(shared.stream(), "option", "meaning"));

        List<String> lines = new ArrayList<>(List.of(""));
        CommandSections sections = new CommandSections(option -> shared.contains(rowOf(option)));
        commands().forEach(command -> lines.addAll(sections.of(command, "##")));
        compare("src/docs/reference/cli.md", HELP, lines);
    }

    @Test
    void manPage_hasAllCommands() throws IOException {
        Stream<String> lines = commands()
                .flatMap(command -> Stream.of(
                        ".TP",
                        ".B " + command.getCommandName(),
                        command.getCommandSpec().usageMessage().description()[0]));
        compare("conf/rtm-locks.1", HELP, lines.toList());
    }

    @Test
    void exitCodes_areThoseOfTheHelp() throws IOException {
        Map<String, String> meanings =
                Main.commandLine(Map.of()).getCommandSpec().usageMessage().exitCodeList();
        Stream<String> rows = meanings.entrySet().stream().map(code -> row(code.getKey(), code.getValue()));
        compare("src/docs/reference/cli.md", EXIT_CODES, table(rows, "code", "meaning"));

        List<String> lines = new ArrayList<>();
        meanings.forEach((code, meaning) -> lines.addAll(List.of(".TP", ".B " + code, meaning)));
        compare("conf/rtm-locks.1", EXIT_CODES, lines);
    }

    private static Stream<CommandLine> commands() {
        return Main.commandLine(Map.of()).getSubcommands().values().stream();
    }

    private static Stream<CommandLine> leavesOf(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command)
                : command.getSubcommands().values().stream().flatMap(GeneratedReferenceTest::leavesOf);
    }

    private static String rowOf(String option) {
        String[] nameAndMeaning = option.strip().split("\\s{2,}", 2);
        return row("`" + nameAndMeaning[0] + "`", nameAndMeaning[1].replaceAll("\\s+", " "));
    }

    /** The Javadoc of a constant, as one cell of a table for each paragraph. */
    private static String commentOn(Class<?> type, String constant) {
        try {
            String source =
                    Files.readString(Path.of("src/main/java", type.getName().replace('.', '/') + ".java"));
            Matcher comment = Pattern.compile("(?s).*/\\*\\*(.*?)\\*/\\s+(?:[a-z]+ )*" + constant + "\\b")
                    .matcher(source);
            assertThat(comment.lookingAt()).as("%s has a comment", constant).isTrue();
            return comment.group(1)
                    .replaceAll("\\s*\n\\s*\\*?", " ")
                    .replaceAll("\\s+", " ")
                    .replaceAll("\\{@(?:code|link) #?([^}]*)}", "`$1`")
                    .replace("<p>", "| ")
                    .strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String withCodeNumbers(String comment) {
        return LINK_TO_CODE
                .matcher(comment)
                .replaceAll(
                        link -> String.valueOf(ErrorCode.valueOf(link.group(1)).number()));
    }

    private static String row(Object... cells) {
        return "| " + String.join(" | ", Stream.of(cells).map(Object::toString).toList()) + " |";
    }

    private static List<String> table(Stream<String> rows, String... head) {
        List<String> lines = new ArrayList<>(List.of("", row((Object[]) head), "|---".repeat(head.length) + "|"));
        rows.forEach(lines::add);
        lines.add("");
        return lines;
    }

    /** Compares the lines between the comments "generated from SOURCE" and "end of generated part". */
    private static void compare(String file, String source, List<String> expected) throws IOException {
        String text = Files.readString(Path.of(file));
        Matcher part = Pattern.compile("(?s)generated from " + source + "\\)?\n(.*?)[^\n]*end of generated part")
                .matcher(text);
        assertThat(part.find()).as("%s has a part from %s", file, source).isTrue();
        String generated = String.join("\n", expected) + "\n";
        if (Boolean.getBoolean("rtm.docs.rewrite")) {
            Files.writeString(
                    Path.of(file), text.substring(0, part.start(1)) + generated + text.substring(part.end(1)));
        } else {
            assertThat(part.group(1))
                    .as("%s (-Drtm.docs.rewrite=true rewrites it)", file)
                    .isEqualTo(generated);
        }
    }
}
