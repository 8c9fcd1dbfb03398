// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * The result of a test in another process.
 *
 * @param name the test's class or file, followed by its own name
 * @param failure empty if the test passed
 */
record TestResult(String name, String failure) {

    /** The start of an error in the output of Python's unittest or of TypeScript. */
    private static final Pattern ERROR = Pattern.compile("(?m)(?=^(FAIL|ERROR): |\\(\\d+,\\d+\\): error TS)");

    /** Returns one result for each error in the output, so that an expected error cannot hide another one. */
    static List<TestResult> failed(String name, String output) {
        String[] parts = ERROR.split("\n" + output);
        return Stream.of(parts)
                .skip(parts.length > 1 ? 1 : 0)
                .map(part -> new TestResult(name, part))
                .toList();
    }

    /**
     * Reads a report in JUnit's XML format, without the skipped tests.
     *
     * @param source turns a class name in the report into the first part of the result's name
     */
    static List<TestResult> read(Path report, UnaryOperator<String> source) throws Exception {
        Element root = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(report.toFile())
                .getDocumentElement();
        List<TestResult> results = new ArrayList<>();
        for (Element test : elements(root, "testcase")) {
            String name = source.apply(test.getAttribute("classname")) + " " + test.getAttribute("name");
            List<Element> failures = elements(test, "failure", "error");
            failures.forEach(failure -> results.addAll(failed(name, failure.getTextContent())));
            if (failures.isEmpty() && elements(test, "skipped").isEmpty()) {
                results.add(new TestResult(name, ""));
            }
        }
        return results;
    }

    private static List<Element> elements(Element parent, String... tags) {
        NodeList all = parent.getElementsByTagName("*");
        return IntStream.range(0, all.getLength())
                .mapToObj(index -> (Element) all.item(index))
                .filter(element -> List.of(tags).contains(element.getTagName()))
                .toList();
    }
}
