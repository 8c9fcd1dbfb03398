// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.rtmlocks.browser.FormTests.expectState;
import static io.rtmlocks.browser.FormTests.part;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.ElementHandle;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.ContainsTextOptions;
import com.microsoft.playwright.options.FilePayload;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Django package in a stock admin. The last test stops the service. */
@Tag(Tags.BROWSER)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DjangoAdminTest {

    private static final String LAMP = "product/1/change/";
    private static final String DESK_OFFER = "offer/2/change/";
    private static final String CHOSEN_TAGS = "#id_tags_to option";

    private static final ContainsTextOptions IGNORING_CASE = new ContainsTextOptions().setIgnoreCase(true);

    private final List<String> pageErrors = new ArrayList<>();
    private RunningNode node;
    private DjangoShop shop;
    private Process django;
    private String site;

    @BeforeAll
    void start(@TempDir Path folder, @TempDir Path databaseFolder) throws IOException, InterruptedException {
        node = FormTests.newNode();
        shop = new DjangoShop(folder, databaseFolder, node.port());
        django = shop.serve();
        String port = django.inputReader(UTF_8).readLine();
        assertThat(port).as("Django's port; see target/django-admin.log").isNotNull();
        site = "http://127.0.0.1:" + port;
    }

    @AfterAll
    void stop() throws InterruptedException {
        django.destroyForcibly();
        shop.stop();
        node.close();
    }

    @Test
    @Order(1)
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void testsOfTheShop_pass() throws IOException {
        assertThat(shop.test("shop")).containsPattern("Ran [1-9]\\d+ tests");
    }

    @Test
    @Order(2)
    void twoEditors_loseNothing_throughATakeOverAndAnOutage() {
        Page alice = open("alice", LAMP, "editing");
        Page bob = open("bob", LAMP, "waiting");
        try {
            blocksTheWaiter(bob);
            letsTheWaiterCancelADeletion(bob);
            warnsUnderAnyTheme(alice, bob);
            savesAllWidgets(alice);
            keepsDraftsThroughATakeOver(alice, bob);
            letsTheOwnerDelete(alice, bob);
            keepsTheChoiceOfAPopUpUntilItIsSavedAsNew(alice);
            savesWithItsOwnTemplateInGerman(alice);
            savesDuringAnOutage(alice, bob);
            assertThat(pageErrors).isEmpty();
        } finally {
            List.of(alice, bob).forEach(page -> page.context().close());
        }
    }

    private void blocksTheWaiter(Page bob) {
        Locator.ClickOptions anyway = new Locator.ClickOptions().setForce(true);
        bob.locator("#id_tags_add_all_link, #id_tags_add_all").click(anyway);
        bob.locator(".add-row a").click(anyway);
        bob.locator(".select2-selection").click(anyway);
        assertThat(bob.locator(CHOSEN_TAGS)).hasText("indoor");
        assertThat(bob.locator("[name=variant_set-1-name], .select2-dropdown")).hasCount(0);
        assertThat(bob.locator("[name=variant_set-0-name]")).not().isEditable();
        // Each fails if something else covers it.
        part(bob, "take-over").click(new Locator.ClickOptions().setTrial(true));
        bob.locator(".historylink").click(new Locator.ClickOptions().setTrial(true));
        look(bob, "waiting");
    }

    private void letsTheWaiterCancelADeletion(Page bob) {
        bob.click(".deletelink");
        bob.waitForURL("**/delete/");
        expectState(bob, "waiting");
        look(bob, "delete");
        bob.click(".cancel-link");
        bob.waitForURL("**/change/");
        expectState(bob, "waiting");
    }

    private void warnsUnderAnyTheme(Page alice, Page bob) {
        ElementHandle theme = alice.addStyleTag(new Page.AddStyleTagOptions().setContent("""
                body { --body-bg: unset !important; color: white }
                #header { position: fixed; z-index: 5000; width: 100%; min-height: 6em }
                #content-main { overflow-x: hidden }
                .submit-row { margin-top: 300vh }"""));
        alice.locator("[name=_save]").scrollIntoViewIfNeeded();
        bob.evaluate("document.querySelector('rtm-lock').setAttribute('take-over', '60')");
        part(bob, "take-over").click();

        assertThat(part(alice, "warning")).isInViewport();
        assertThat(part(alice, "warning")).hasCSS("color", "rgb(31, 41, 55)");
        assertThat(part(alice, "bar")).hasCSS("background-color", "rgb(253, 236, 208)");
        part(alice, "warning").click(new Locator.ClickOptions().setTrial(true));
        theme.evaluate("style => style.remove()");
        look(alice, "warning");
        part(bob, "cancel-take-over").click();
        assertThat(part(alice, "warning")).hasCount(0);
    }

    private void savesAllWidgets(Page alice) {
        alice.click(".select2-selection");
        alice.click(".select2-results__option:text-is('Brightly')");
        chooseTag(alice, "sale");
        alice.click(".add-row a");
        alice.fill("[name=variant_set-1-name]", "Blue");
        alice.setInputFiles("[name=leaflet]", new FilePayload("leaflet.txt", "text/plain", "Hello".getBytes(UTF_8)));

        save(alice, "[name=_continue]", "was changed successfully");

        expectState(alice, "editing");
        assertThat(alice.locator("#id_maker option:checked")).hasText("Brightly");
        assertThat(alice.locator(CHOSEN_TAGS)).hasText(new String[] {"indoor", "sale"});
        assertThat(alice.locator("[name=variant_set-1-name]")).hasValue("Blue");
        assertThat(alice.locator(".file-upload a")).hasText("leaflet.txt");
        assertThat(part(alice, "draft")).hasCount(0);
    }

    private void keepsDraftsThroughATakeOver(Page alice, Page bob) {
        alice.fill("[name=variant_set-1-name]", "Navy");
        chooseTag(alice, "outdoor");
        bob.evaluate("document.querySelector('rtm-lock').setAttribute('take-over', '0')");
        part(bob, "take-over").click();
        expectState(bob, "editing");
        bob.fill("[name=name]", "Bob's lamp");
        save(bob, "[name=_continue]", "was changed successfully");
        part(bob, "hand-over").click();

        expectState(alice, "stale");
        look(alice, "stale");
        part(alice, "reload").click();
        expectState(alice, "editing");
        assertThat(part(alice, "draft-text")).hasText(new String[] {"indoor, sale, outdoor", "Navy"});
        assertThat(part(alice, "draft-label")).containsText(new String[] {"tags", "Name, row 2 – Blue"}, IGNORING_CASE);
        look(alice, "drafts");
        part(alice, "use-all-drafts").click();
        save(alice, "[name=_continue]", "was changed successfully");
        assertThat(alice.locator("[name=name]")).hasValue("Bob's lamp");
        assertThat(alice.locator(CHOSEN_TAGS)).hasCount(3);
        assertThat(alice.locator("[name=variant_set-1-name]")).hasValue("Navy");
    }

    private void letsTheOwnerDelete(Page alice, Page bob) {
        expectState(bob, "waiting");
        save(bob, "[name=_saveasnew]", "was added successfully");
        bob.navigate(site + "/admin/shop/product/");
        assertThat(part(bob, "owner").first()).hasText("alice is editing");
        look(bob, "list");
        bob.navigate(site + "/admin/shop/" + LAMP);
        expectState(bob, "waiting");

        alice.click(".deletelink");
        assertThat(alice.locator("[name=post]")).hasCount(1);
        assertThat(part(alice, "note")).hasText("bob is waiting.");
        save(alice, "#content [type=submit]", "was deleted successfully");
        // The list has a token with other rights, and still releases the lock.
        expectState(bob, "stale");
    }

    private void keepsTheChoiceOfAPopUpUntilItIsSavedAsNew(Page alice) {
        alice.navigate(site + "/admin/shop/product/3/change/");
        expectState(alice, "editing");
        Page popUp = alice.waitForPopup(() -> alice.click("#add_id_maker"));
        popUp.fill("[name=name]", "Carvers");
        popUp.evaluate("setTimeout(() => document.querySelector('#rename').click())");
        assertThat(alice.locator("#id_maker option:checked")).hasText("Carvers");
        alice.reload();
        assertThat(part(alice, "draft-text")).hasText("Carvers");

        part(alice, "use-draft").click();
        save(alice, "[name=_saveasnew]", "was added successfully");

        alice.waitForFunction("!JSON.stringify(sessionStorage).includes('Carvers')");
    }

    private void savesWithItsOwnTemplateInGerman(Page alice) {
        alice.evaluate("document.cookie = 'django_language=de; path=/admin/shop/maker/'");
        alice.navigate(site + "/admin/shop/maker/1/change/");
        assertThat(part(alice, "message")).containsText("Sie bearbeiten");
        alice.fill("[name=name]", "Acme AG");
        save(alice, "#rename", "erfolgreich geändert");
    }

    private void savesDuringAnOutage(Page alice, Page bob) {
        for (Page page : List.of(alice, bob)) {
            page.navigate(site + "/admin/shop/" + DESK_OFFER);
            expectState(page, "reading");
        }
        node.close();
        expectState(alice, "unlocked");
        look(alice, "outage");
        alice.fill("[name=name]", "Alice's desk");
        bob.fill("[name=name]", "Bob's desk");

        save(alice, "[name=_continue]", "was changed successfully");
        bob.click("[name=_continue]");
        expectState(bob, "stale");
        // The server refuses it too.
        bob.evaluate("document.querySelector('[name=_continue]').setAttribute('data-rtm-ignore', '')");
        save(bob, "[name=_continue]", "has been changed since you opened it");

        assertThat(alice.locator("[name=name]")).hasValue("Alice's desk");
        assertThat(bob.locator("[name=name]")).hasValue("Bob's desk");
        assertThat(alice.locator("rtm-lock")).containsText("You can still save");
        look(alice, "outage-without-script");
    }

    private Page open(String user, String path, String state) {
        Page page = Browsers.chromium().newContext().newPage();
        page.setDefaultTimeout(Browsers.TIMEOUT_MS);
        page.onPageError(pageErrors::add);
        page.navigate(site + "/sign-in/" + user + "?next=/admin/shop/" + path);
        expectState(page, state);
        return page;
    }

    private static void chooseTag(Page page, String name) {
        page.selectOption("#id_tags_from", name);
        page.click("#id_tags_add_link, #id_tags_add");
        assertThat(page.locator("#id_tags_to")).containsText(name);
    }

    private static void save(Page page, String button, String message) {
        page.evaluate("document.body.id = 'left'");
        page.click(button);
        assertThat(page.locator("body:not(#left)")).containsText(message);
        page.waitForLoadState();
    }

    private static void look(Page page, String name) {
        PageChecks.inBothThemes(page, "django-" + name, () -> {});
    }
}
