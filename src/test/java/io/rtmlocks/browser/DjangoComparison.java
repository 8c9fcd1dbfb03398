// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares many kinds of admin with and without the mixin. {@code .ci/deep django} runs it. */
@Tag(Tags.EXTERNAL)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class DjangoComparison {

    private static RunningNode node;
    private static DjangoShop shop;

    @BeforeAll
    static void start(@TempDir Path folder, @TempDir Path databaseFolder) throws IOException, InterruptedException {
        node = FormTests.newNode();
        shop = new DjangoShop(folder, databaseFolder, node.port());
    }

    @AfterAll
    static void stop() throws InterruptedException {
        node.close();
        shop.stop();
    }

    @Test
    void overrides_behaveTheSame() throws IOException {
        assertThat(shop.test("kinds", "kinds")).containsPattern("Ran [1-9]");
    }

    /** Needs {@code -Drtm.django=newest}. */
    @Test
    void otherPackages_behaveTheSame() throws IOException {
        String apps = "addons import_export mptt parler polymorphic reversion simple_history taggit treebeard";
        assertThat(shop.test("addons", apps)).containsPattern("Ran [1-9]");
    }
}
