// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows tutorial.md as a reader does: pastes its code into a file step by step, and opens that file in two windows of one browser. */
@Tag(Tags.BROWSER)
class TutorialTest {
    private static final Pattern CODE = Pattern.compile("(?s)```(?:html|js)\n(.*?)```");

    /** Accepts pages from disk, as {@code dev} does, and gives a reload enough time on a busy machine. */
    private final DemoPages pages = new DemoPages("http.allowedOrigins", "null", "session.leaveGraceMs", "10000");

    private final BrowserContext browser = pages.newWindow(new NewContextOptions());

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        pages.close();
    }

    @Test
    void notepad_worksAsEachStepSays() throws IOException {
        saveCodeBlocks(1);
        Page alice = open("");
        assertThat(alice.locator("#status")).hasText("You have the lock, alice");
        assertThat(alice.locator("#text")).isEnabled();
        Page bob = open("?user=bob");
        assertThat(bob.locator("#status")).hasText("Waiting for the lock");
        assertThat(bob.locator("#text")).isDisabled();

        saveCodeBlocks(2);
        reload(alice, "alice is editing");
        reload(bob, "alice is editing");

        reload(alice, "alice is editing");
        assertThat(alice.locator("#status")).hasText("You have the lock, alice");
        alice.close(new Page.CloseOptions().setRunBeforeUnload(true));
        assertThat(bob.locator("#status")).hasText("You have the lock, bob");
        alice = open("");
        assertThat(alice.locator("#owner")).hasText("bob is editing");

        saveCodeBlocks(3);
        reload(alice, "bob is editing");
        reload(bob, "bob is editing");
        bob.fill("#text", "Buy milk");
        alice.click("#take-over");
        assertThat(alice.locator("#text")).hasValue("Buy milk");

        saveCodeBlocks(4);
        reload(alice, "alice is editing");
        assertThat(alice.locator("#text")).isEnabled();
        reload(bob, "alice is editing");
        bob.click("#take-over");
        bob.fill("#text", "Buy bread");
        alice.click("#late");
        assertThat(alice.locator("#result")).containsText("Not saved: ");
        bob.click("#late");
        assertThat(bob.locator("#result")).hasText("Saved.");

        reload(alice, "bob is editing");
        reload(bob, "bob is editing");
        assertThat(bob.locator("#text")).hasValue("Buy bread");
    }

    /** The first block is the page, and each further one goes to the end of its script. */
    private void saveCodeBlocks(int count) throws IOException {
        List<String> blocks = CODE.matcher(Files.readString(Path.of("src/docs/tutorial.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        String page = blocks.get(0).replace("</script>", String.join("", blocks.subList(1, count)) + "</script>");
        String node = URI.create(pages.url("")).getAuthority();
        Files.writeString(folder.resolve("notepad.html"), page.replace("localhost:8080", node));
    }

    private Page open(String query) {
        Page page = browser.newPage();
        page.navigate(folder.resolve("notepad.html").toUri() + query);
        return page;
    }

    private static void reload(Page page, String expectedOwnerLine) {
        page.reload();
        assertThat(page.locator("#owner")).hasText(expectedOwnerLine);
    }
}
