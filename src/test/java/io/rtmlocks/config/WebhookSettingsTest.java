// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Glob;
import io.rtmlocks.lock.model.JournalSettings;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.webhook.Receiver;
import io.rtmlocks.wire.LockPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sections {@code journal} and {@code webhooks}. */
class WebhookSettingsTest {

    private static final String SECRET = Receiver.secret('a');

    @TempDir
    private Path folder;

    @Test
    void fileAndEnvironment_makeWebhooksAndTheirJournal() throws IOException {
        Path secretFile = Files.writeString(folder.resolve("secret"), "\uFEFF" + SECRET + "\r\n");
        ResolvedSettings settings = read(
                """
                journal: {channels: [documents], keepSeconds: 2d}
                webhooks:
                  shop:
                    url: https://shop.example.com/old
                    secret: [%s, %s]
                    channels: [hall-*]
                    events: [hold.ended]
                """.formatted(SECRET, Receiver.secret('b')),
                Map.of(
                        "RTM_WEBHOOKS_SHOP_URL", "https://shop.example.com/hooks?key=hidden",
                        "RTM_WEBHOOKS_AUDIT_URL", "http://audit_log:8000",
                        "RTM_WEBHOOKS_AUDIT_AUTHORIZATION", "Bearer hidden",
                        "RTM_OUTBOUND_PROXY", "http://me:hidden@proxy:3128",
                        "RTM_WEBHOOKS_AUDIT_SECRET_FILE", secretFile.toString()));

        Config config = settings.toConfig();

        Glob documents = Glob.parse("documents");
        Glob halls = Glob.parse("hall-*");
        assertThat(config.lockTable().journal())
                .isEqualTo(new JournalSettings(
                        List.of(documents, halls),
                        172_800_000,
                        16_777_216,
                        List.of(
                                new JournalSettings.Webhook("shop", List.of(halls), false, true),
                                new JournalSettings.Webhook("audit", List.of(documents), true, true)),
                        false,
                        true,
                        List.of()));
        assertThat(config.webhooks())
                .map(target -> target.url() + target.url().pathAndQuery())
                .containsExactly("http://audit_log:8000/", "https://shop.example.com/hooks?key=hidden");
        assertThat(settings.displayedWebhooks() + " " + config)
                .contains("shop.example.com")
                .doesNotContain(SECRET, "hidden");
    }

    @Test
    void slash_separatesTheLockInLocksAndIsPartOfTheNameInChannels() {
        TableLimits limits = Config.of(Map.of(
                        "journal.channels", "docs/20*",
                        "journal.locks", "a\\/b/c",
                        "webhooks.shop.url", "https://example.com",
                        "webhooks.shop.secret", SECRET,
                        "webhooks.shop.locks", "room-*/stage"))
                .lockTable();
        JournalSettings journal = Objects.requireNonNull(limits.journal());

        assertThat(List.of("docs/2024 x", "docs 2024", "a/b c", "a/b d", "room-1 stage", "room-1 shape"))
                .filteredOn(lock -> journal.covers(
                        new ChannelKey(ChannelType.MESSAGE, lock.split(" ", -1)[0]), lock.split(" ", -1)[1]))
                .containsExactly("docs/2024 x", "a/b c", "room-1 stage");
        assertThat(journal.webhooks())
                .containsExactly(new JournalSettings.Webhook(
                        "shop", List.of(), true, true, List.of(LockPath.pattern("room-*/stage"))));
        assertThat(limits.forVersion(FormatVersion.SHARED_HOLDS - 1).journal())
                .as("what replicas without patterns for locks understand")
                .isEqualTo(new JournalSettings(
                        journal.channels(),
                        journal.keepMillis(),
                        journal.bytesMax(),
                        List.of(new JournalSettings.Webhook("shop", List.of(), true, true))));
    }

    @Test
    void noChannels_noJournal() {
        assertThat(Config.of(Map.of()).lockTable().journal()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    url        | ''                          | it must be a URL
                    url        | ftp://example.com           | it must be a URL
                    url        | https://me:pw@example.com/  | without a user name
                    secret     | ''                          | a secret must be whsec_
                    secret     | whsec_c2hvcnQ=              | 24 to 64 bytes
                    secretFile | missing                     | no such file
                    authorization | Bearer c2hvcnQ…          | one line of ASCII
                    channels   | ''                          | name the channels
                    channels   | 'a,,b'                      | the name of a channel
                    locks      | a/b/c                       | CHANNEL/LOCK
                    events     | hold.lost                   | hold.started or hold.ended
                    batchSize  | 0                           | RTM_WEBHOOKS_SHOP_BATCH_SIZE
                    uri        | x                           | webhooks.shop.uri is not a setting
                    """)
    void invalidSetting_isExplainedWithoutItsSecret(String field, String value, String problem) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "webhooks.shop.url",
                "https://example.com",
                "webhooks.shop.secret",
                SECRET,
                "webhooks.shop.channels",
                "*"));
        settings.put("webhooks.shop." + field, value);

        assertThatThrownBy(() -> Config.of(settings))
                .hasMessageContainingAll("webhooks.shop." + field, problem)
                .hasMessageNotContainingAny(SECRET, "c2hvcnQ", "pw@");
    }

    @Test
    void webhookWithoutAName_isExplained() throws IOException {
        assertThatThrownBy(read("webhooks:\n  url: https://example.com\n  My-Shop:\n    url: x\n", Map.of())::toConfig)
                .hasMessageContainingAll(
                        "line 2: webhooks.url is a section", "line 4: webhooks.My-Shop.url is not a setting");
    }

    private ResolvedSettings read(String yaml, Map<String, String> environment) throws IOException {
        return ResolvedSettings.read(Files.writeString(folder.resolve("rtm-locks.yaml"), yaml), environment, Map.of());
    }
}
