// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The listings and examples of the previous release work with this build, apart from the {@link IntendedBreaks}. Each list below names the
 * tests with which that release ran them. {@code .ci/deep listings} runs this suite. It needs the Git history.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class PreviousListingsSuite {

    @Test
    void sdk() throws Exception {
        check("sdk-listings", "examples.test.js", "js.DocumentedAppTest");
    }

    @Test
    void backends() throws Exception {
        check(
                "backend-listings",
                "docs.BackendRecipesTest",
                "docs.JavaClientPageTest",
                "docs.SpringExamplesTest",
                "docs.TicketRecipesTest");
    }

    @Test
    void pages() throws Exception {
        check(
                "page-listings",
                "browser.DocumentedCallsTest",
                "browser.TutorialTest",
                "browser.HookExamplesTest",
                "browser.EditorListingsTest",
                "browser.ReactExpressExampleTest");
    }

    @Test
    void django() throws Exception {
        check("django-listings", "browser.lifecycle.FormGuideTest", "browser.DjangoAdminTest");
    }

    private static void check(String name, String... tests) throws Exception {
        List<TestResult> results = new MixedCheckout(name).run(List.of(tests));
        System.out.printf("%s: %s results%n", name, results.size());

        assertThat(tests)
                .as("tests that have run")
                .allMatch(test ->
                        results.stream().anyMatch(result -> result.name().startsWith(test)));
        List<String> failures = results.stream()
                .filter(result -> !result.failure().isEmpty())
                .map(result -> result.name() + " failed: " + result.failure())
                .toList();
        IntendedBreaks.ofProject().assertExactly(name, failures);
    }
}
