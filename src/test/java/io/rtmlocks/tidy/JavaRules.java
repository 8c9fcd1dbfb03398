// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.tidy;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.InstanceOfTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;

/** The rules for the syntax of Java files. Each returns its findings. */
final class JavaRules {
    static final int METHOD_LINES_MAX = 60;
    static final int INSTANCEOF_IN_METHOD_MAX = 2;

    private static final Map<String, String> BANNED_TYPE_NAME_PARTS = Map.of(
            "Impl", "Name what is special about it",
            "Abstract", "Name what it is",
            "Default", "Name what is special about it",
            "Manager", "Name what it does: directory, registry, schedule",
            "Util", "Move each function to the type it works on",
            "Utils", "Move each function to the type it works on",
            "Helper", "Move each function to the type it works on",
            "Common", "Name what its parts have in common",
            "Service", "Name what it does");

    /** Beginnings of words for what the section "Words" of architecture.md calls otherwise, each with the right word. */
    private static final Map<String, String> OTHER_WORDS = Map.of("answer", "reply", "holder", "owner");

    /** Names of the protocol and of settings, which programs use. */
    private static final Set<String> RELEASED_NAMES = Set.of(
            "holders",
            "holderCount",
            "maxHolders",
            "answersPerSession",
            "answerKeptMs",
            "LIMITS_ANSWERS_PER_SESSION",
            "LIMITS_ANSWER_KEPT_MS");

    private static final Set<String> SLEEP_METHODS = Set.of("sleep", "parkNanos", "waitForTimeout");

    private JavaRules() {}

    static List<String> longMethods(JavaSource source) {
        return scan(source, MethodTree.class, (method, findings) -> {
            long lines = source.lastLine(method) - source.firstLine(method) + 1;
            if (lines > METHOD_LINES_MAX) {
                String description = "%s has %d lines, over %d".formatted(method.getName(), lines, METHOD_LINES_MAX);
                findings.add(source.finding(method, description, "Name its steps as methods"));
            }
        });
    }

    private static Stream<String> partsOf(CharSequence name) {
        return Stream.of(name.toString().split("_|(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])"));
    }

    /** Types, methods and fields that use another word than the rest of the repository. */
    static List<String> otherWords(JavaSource source) {
        return scan(source, ClassTree.class, (type, findings) -> {
            addOtherWords(source, type, type.getSimpleName(), findings);
            for (Tree member : type.getMembers()) {
                if (member instanceof MethodTree method) {
                    addOtherWords(source, method, method.getName(), findings);
                } else if (member instanceof VariableTree field) {
                    addOtherWords(source, field, field.getName(), findings);
                }
            }
        });
    }

    private static void addOtherWords(JavaSource source, Tree part, CharSequence name, List<String> findings) {
        if (RELEASED_NAMES.contains(name.toString())) {
            return;
        }
        OTHER_WORDS.forEach((other, word) -> {
            if (partsOf(name).anyMatch(each -> each.toLowerCase(Locale.ROOT).startsWith(other))) {
                findings.add(source.finding(part, name + " says \"" + other + '"', "Say \"" + word + '"'));
            }
        });
    }

    static List<String> bannedTypeNames(JavaSource source) {
        return scan(
                source,
                ClassTree.class,
                (type, findings) -> partsOf(type.getSimpleName())
                        .filter(BANNED_TYPE_NAME_PARTS::containsKey)
                        .map(part -> source.finding(
                                type, type.getSimpleName() + " says \"" + part + '"', BANNED_TYPE_NAME_PARTS.get(part)))
                        .forEach(findings::add));
    }

    static List<String> undocumentedTypes(JavaSource source) {
        return source.tree().getTypeDecls().stream()
                .filter(ClassTree.class::isInstance)
                .map(ClassTree.class::cast)
                .filter(type -> type.getModifiers().getFlags().contains(Modifier.PUBLIC))
                .filter(type -> !source.hasJavadoc(type))
                .map(type -> source.finding(
                        type,
                        type.getSimpleName() + " has no Javadoc",
                        "Say what it is, its guarantee and how it fails"))
                .toList();
    }

    static List<String> instanceofLadders(JavaSource source) {
        return scan(source, MethodTree.class, (method, findings) -> {
            int checks = count(method, InstanceOfTree.class);
            if (checks > INSTANCEOF_IN_METHOD_MAX) {
                String description = "%s asks instanceof %d times".formatted(method.getName(), checks);
                findings.add(
                        source.finding(method, description, "Dispatch by a method of the sealed type, or an enum"));
            }
        });
    }

    static List<String> standardOutput(JavaSource source) {
        List<String> findings = new ArrayList<>(scan(source, MemberSelectTree.class, (select, found) -> {
            if (Set.of("System.out", "System.err").contains(select.toString())) {
                found.add(source.finding(select, select.toString(), "Log it, or leave it to the command line"));
            }
        }));
        findings.addAll(calls(source, Set.of("printStackTrace"), "Log it"));
        return findings;
    }

    static List<String> sleeps(JavaSource source) {
        return calls(source, SLEEP_METHODS, "Use virtual time, or wait for a condition that prints the state");
    }

    static List<String> disabledTests(JavaSource source) {
        return scan(source, AnnotationTree.class, (annotation, findings) -> {
            if (simpleName(annotation.getAnnotationType()).equals("Disabled")) {
                findings.add(source.finding(annotation, "a disabled test", "Repair it or delete it"));
            }
        });
    }

    private static List<String> calls(JavaSource source, Set<String> names, String remedy) {
        List<String> findings = new ArrayList<>(scan(source, MethodInvocationTree.class, (call, found) -> {
            if (names.contains(simpleName(call.getMethodSelect()))) {
                found.add(source.finding(call, call.getMethodSelect() + "()", remedy));
            }
        }));
        findings.addAll(scan(source, MemberReferenceTree.class, (reference, found) -> {
            if (names.contains(reference.getName().toString())) {
                found.add(source.finding(reference, reference.toString(), remedy));
            }
        }));
        return findings;
    }

    private static String simpleName(Tree name) {
        String full = name.toString();
        return full.substring(full.lastIndexOf('.') + 1);
    }

    private static int count(Tree part, Class<? extends Tree> kind) {
        int[] found = {0};
        visitAll(part, kind, any -> found[0]++);
        return found[0];
    }

    private static <T extends Tree> List<String> scan(
            JavaSource source, Class<T> kind, BiConsumer<T, List<String>> rule) {
        List<String> findings = new ArrayList<>();
        visitAll(source.tree(), kind, part -> rule.accept(part, findings));
        return findings;
    }

    private static <T extends Tree> void visitAll(Tree root, Class<T> kind, Consumer<T> visitor) {
        new TreeScanner<Void, Void>() {
            @Override
            public Void scan(Tree part, Void nothing) {
                if (kind.isInstance(part)) {
                    visitor.accept(kind.cast(part));
                }
                return super.scan(part, nothing);
            }
        }.scan(root, null);
    }
}
