// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.PlaywrightException;
import io.rtmlocks.browser.StoredRecord.Outcome;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two users do random things to one form in Chromium; {@code .ci/deep forms} runs it. Each typed word is unique and names its user, and
 * nobody deletes one. So every stored word must stay stored, and every typed one must be stored, in the form or in a draft.
 */
@Tag(Tags.BROWSER)
class FormSearch extends FormTests {

    private static final int STEPS = 80;
    private static final List<String> FIELDS = List.of("title", "body");
    private static final String IS_ERROR_PAGE = "document.body?.innerText.includes('Server error')";
    private static final String IS_SETTLED = """
            () => !window.isLeft && document.readyState === "complete"
              && (%s || /reading|waiting|editing|stale/.test(document.querySelector("rtm-lock")?.state))""".formatted(IS_ERROR_PAGE);
    private static final String BAR = "document.querySelector('rtm-lock').shadowRoot";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "lock-on-edit",
                "warn-only",
                "fail-open",
                "lock-on-edit warn-only",
                "lock-on-edit fail-open",
                "warn-only fail-open",
                "lock-on-edit warn-only fail-open"
            })
    @Timeout(1800)
    void twoUsers_loseNoWord(String modes) {
        Seeds.ONE.forEach(seed -> {
            Random random = new Random(seed + modes.hashCode());
            startSite();
            site.hasPolicy = false;
            site.lockAttributes = modes + " take-over='0'";
            site.record.fields = pick(random, List.of(StoredRecord.PLAIN_FIELDS, StoredRecord.SCRIPTED_FIELDS));
            // The element can compare only values that are in the HTML, and only a lock keeps others from saving
            // meanwhile.
            boolean isComparable = site.record.fields.equals(StoredRecord.PLAIN_FIELDS) && !modes.contains("warn-only");
            site.record.isBodyInVersion = !isComparable || random.nextBoolean();
            site.record.fields += pick(random, List.of("", StoredRecord.RESTLESS_FIELDS));
            try {
                run(random);
            } finally {
                closeWindows();
            }
        });
    }

    private void run(Random random) {
        List<User> users = List.of(new User("alice", random), new User("bob", random));
        Set<String> stored = new HashSet<>(storedWords());
        User active = users.get(0);
        for (int step = 0; step < STEPS; step++) {
            active = random.nextInt(3) == 0 ? pick(random, users) : active;
            active.act();
            if (random.nextInt(20) == 0) {
                site.record.append(pick(random, FIELDS), " job" + step);
            }
            assertThat(storedWords()).as("the stored words").containsAll(stored);
            stored.addAll(storedWords());
        }
        users.forEach(User::reopenAndCheck);
        System.out.println("Stored: " + stored);
    }

    private List<String> storedWords() {
        return wordsOf(site.record.get("title") + " " + site.record.get("body"));
    }

    private static List<String> wordsOf(Object text) {
        return List.of(text.toString().strip().split("\\s+"));
    }

    private static <T> T pick(Random random, List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private final class User {
        private final String name;
        private final Random random;
        private final Page page;
        private final List<String> typed = new ArrayList<>();
        private int words;

        User(String name, Random random) {
            this.name = name;
            this.random = random;
            page = newPage(name);
            // The form may become read-only at any moment, so only the page knows which words it has taken.
            page.onConsoleMessage(message -> {
                if (message.text().startsWith("typed ")) {
                    typed.add(wordsOf(message.text()).get(1));
                }
            });
            page.addInitScript(
                    "document.addEventListener('input', ({ data }) => data && console.log(`typed ${data}`))");
            page.navigate(site.url("/record"));
        }

        void act() {
            String action = pick(
                    random,
                    List.of(
                            "type",
                            "type",
                            "type",
                            "type",
                            "type",
                            "save",
                            "save",
                            "save",
                            "use",
                            "use",
                            "reload",
                            "back",
                            "reopen",
                            "typeAtOnce"));
            System.out.println(name + ": " + action);
            if (evaluate("!window.form").equals(true)) {
                reopenAndCheck();
            }
            if (random.nextInt(4) > 0) {
                claimTheForm();
            }
            switch (action) {
                case "type" -> type();
                case "typeAtOnce" -> typeBeforeTheServiceAnswers();
                case "save" -> save();
                case "use" -> onTheForm(BAR + ".querySelector('[part~=use-draft]')?.click(), 0");
                case "reload" -> evaluate("(window.isLeft = true), location.reload(), 0");
                case "back" -> evaluate("navigation.canGoBack && ((window.isLeft = true), history.back(), 0)");
                default -> reopenAndCheck();
            }
        }

        /** Waits for the page, and repeats the expression if the element has reloaded the page meanwhile. */
        private Object evaluate(String expression) {
            while (true) {
                try {
                    page.waitForFunction(IS_SETTLED);
                    Object result = page.evaluate("(%s)() ? (%s) : null".formatted(IS_SETTLED, expression));
                    if (result != null) {
                        return result;
                    }
                } catch (PlaywrightException e) {
                    if (!String.valueOf(e.getMessage()).contains("context was destroyed")) {
                        throw e;
                    }
                }
            }
        }

        /** A submission that waits for the lock is posted later, so its error page can replace the form during any action. */
        private void onTheForm(String expression) {
            evaluate("%s || (%s)".formatted(IS_ERROR_PAGE, expression));
        }

        /** Presses whatever the bar offers until the form can be edited. */
        private void claimTheForm() {
            page.waitForFunction("""
                    () => {
                      if (%s) return true;
                      const { editable, state, shadowRoot } = document.querySelector("rtm-lock") ?? {};
                      const button = shadowRoot?.querySelector(":is([part~=reload], [part~=take-over], [part~=move-here]):not([hidden])");
                      if (editable || window.isLeft || !button) return editable;
                      window.isLeft = state === "stale";
                      button.click();
                    }""".formatted(IS_ERROR_PAGE));
        }

        private void typeBeforeTheServiceAnswers() {
            reopenAndCheck();
            Runnable answer = holdRequests(page, "**/lock-token", "fetch");
            page.navigate(site.url("/record?" + words));
            expectState(page, "connecting");
            page.evaluate(focusOnAField());
            typeAWord();
            assertThat(page.evaluate("form.elements.title.value + form.elements.body.value"))
                    .asString()
                    .contains(name + words);
            answer.run();
            page.unrouteAll();
        }

        private void type() {
            onTheForm(focusOnAField());
            typeAWord();
        }

        private String focusOnAField() {
            String field = "form.elements." + pick(random, FIELDS);
            return "%s.focus(), %s.setSelectionRange(1e6, 1e6), 0".formatted(field, field);
        }

        private void typeAWord() {
            words++;
            page.keyboard().insertText(" " + name + words);
        }

        private void save() {
            site.record.outcome =
                    pick(random, List.of(Outcome.SAVED, Outcome.SAVED, Outcome.SAVED, Outcome.INVALID, Outcome.FAILED));
            String secondClick = pick(random, List.of("0", "setTimeout(() => form.requestSubmit(), 20)"));
            onTheForm("(window.isSaving = true), form.requestSubmit(), " + secondClick);
            page.waitForFunction("!window.isSaving || %s.textContent.includes('Nothing was saved')".formatted(BAR)
                    + " || !document.querySelector('rtm-lock').editable");
        }

        void reopenAndCheck() {
            evaluate("(window.isLeft = true), location.assign(`/record?${Date.now()}`), 0");
            List<?> drafts = (List<?>) evaluate(
                    "[...%s.querySelectorAll('[part=draft-text]')].map((draft) => draft.textContent)".formatted(BAR));
            List<String> findable = new ArrayList<>(storedWords());
            for (Object draft : drafts) {
                // Words are appended, so a field that the user has touched ends with one of theirs.
                assertThat(wordsOf(draft)).last().as("the end of a draft").isIn(typed);
                findable.addAll(wordsOf(draft));
            }
            assertThat(typed).as("the words of " + name).isSubsetOf(findable);
        }
    }
}
