// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import io.rtmlocks.auth.TokenAlgorithm;
import io.rtmlocks.lock.model.Glob;
import io.rtmlocks.lock.model.JournalSettings;
import io.rtmlocks.lock.model.LockPattern;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.support.outbound.OutboundSettings;
import io.rtmlocks.wire.LockPath;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Config} from the text of the settings. Each record component gets the value of the setting with the same name. */
record ConfigReader(ResolvedSettings settings) {
    private static final int BUS_PORT_OFFSET = 100;
    private static final int SESSIONS_PER_USER = 1_000;
    private static final int WORK_PER_SECOND_MIN = 1_500;
    private static final int WORK_PER_SESSION_REQUEST = 50;

    private static final Map<Class<?>, Function<String, Object>> CONVERTERS = Map.ofEntries(
            Map.entry(String.class, text -> text),
            Map.entry(int.class, Integer::valueOf),
            Map.entry(boolean.class, Boolean::valueOf),
            Map.entry(List.class, ValueRule::splitList),
            Map.entry(
                    Set.class,
                    text -> ValueRule.splitList(text).stream()
                            .map(name -> TokenAlgorithm.valueOf(name.toUpperCase(Locale.ROOT)))
                            .collect(Collectors.toUnmodifiableSet())),
            Map.entry(AuthSettings.Mode.class, text -> AuthSettings.Mode.valueOf(text.toUpperCase(Locale.ROOT))));

    static Config read(ResolvedSettings settings) {
        return new ConfigReader(settings).record(Config.class, "");
    }

    private <R> R record(Class<R> type, String path) {
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Object[] values = Arrays.stream(components)
                .map(each -> value(each.getType(), pathOf(path, each.getName())))
                .toArray();
        try {
            return type.getDeclaredConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private @Nullable Object value(Class<?> type, String path) {
        if (type == TableLimits.class) {
            return lockTable().withJournal(journal());
        }
        if (path.equals("secretFiles")) {
            return settings.secretFiles();
        }
        if (path.equals(WebhookSettings.SECTION)) {
            return settings.webhooks().targets(record(OutboundSettings.class, "outbound"));
        }
        if (type == Config.StateLimits.class) {
            long bytes = Long.parseLong(text(ConfigKey.LIMITS_STATE_BYTES));
            return new Config.StateLimits(
                    bytes == 0 ? HeapShares.current().stateBytes() : bytes,
                    number(ConfigKey.LIMITS_STATE_PERCENT_PER_USER));
        }
        if (type == Instant.class) {
            return ValueRule.parseTime(text(ConfigKey.ofPath(path).orElseThrow()))
                    .orElse(null);
        }
        if (type == Config.UserLimit.class) {
            ConfigKey key = ConfigKey.ofPath(path).orElseThrow();
            return new Config.UserLimit(
                    Integer.parseInt(text(key)), !settings.valueText(key).isEmpty());
        }
        Function<String, Object> converter = CONVERTERS.get(type);
        return converter == null
                ? record(type, path)
                : converter.apply(text(ConfigKey.ofPath(path).orElseThrow()));
    }

    /**
     * The path of a record component. A dot follows the name of a section, and deeper names are joined in camel case: the component
     * {@code certificate} of {@code http.tls} is {@code http.tlsCertificate}.
     */
    private static String pathOf(String parent, String name) {
        if (parent.isEmpty()) {
            return name;
        }
        return parent.indexOf('.') < 0
                ? parent + '.' + name
                : parent + Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }

    private String text(ConfigKey key) {
        String text = settings.valueText(key);
        HeapShares heap = HeapShares.current();
        return switch (key) {
            case CLUSTER_BUS_PORT ->
                text.isEmpty() ? String.valueOf(number(ConfigKey.CLUSTER_PORT) + BUS_PORT_OFFSET) : text;
            case LIMITS_WORK_PER_SECOND -> text.isEmpty() ? String.valueOf(workPerSecond()) : text;
            case LIMITS_SESSIONS_PER_USER -> text.isEmpty() ? String.valueOf(SESSIONS_PER_USER) : text;
            case LIMITS_BUFFER_BYTES ->
                number(key) == 0 ? String.valueOf(Math.min(Integer.MAX_VALUE, heap.bufferBytes())) : text;
            case LIMITS_CONNECTIONS -> number(key) == 0 ? String.valueOf(heap.connections()) : text;
            default -> text;
        };
    }

    /**
     * The default of {@code limits.workPerSecond}. It grows with the rate limits per session, so that an operator who raises or removes
     * those limits does not run into this one instead.
     */
    private int workPerSecond() {
        int acquires = number(ConfigKey.LIMITS_ACQUIRE_PER_SECOND);
        int others = number(ConfigKey.LIMITS_OPS_PER_SECOND);
        return acquires == 0 || others == 0
                ? 0
                : Math.max(WORK_PER_SECOND_MIN, WORK_PER_SESSION_REQUEST * (acquires + others));
    }

    private int number(ConfigKey key) {
        return Integer.parseInt(settings.valueText(key));
    }

    /** The journal records the channels and locks of every webhook, even if its own settings do not list them. */
    private @Nullable JournalSettings journal() {
        List<Glob> named = ValueRule.splitList(text(ConfigKey.JOURNAL_CHANNELS)).stream()
                .map(Glob::parse)
                .toList();
        List<LockPattern> namedLocks = ValueRule.splitList(text(ConfigKey.JOURNAL_LOCKS)).stream()
                .map(LockPath::pattern)
                .toList();
        List<JournalSettings.Webhook> webhooks = settings.webhooks().filters(named, namedLocks);
        List<LockPattern> locks = Stream.concat(
                        namedLocks.stream(), webhooks.stream().flatMap(webhook -> webhook.locks().stream()))
                .toList();
        List<Glob> channels = Stream.concat(
                        named.stream(), webhooks.stream().flatMap(webhook -> webhook.channels().stream()))
                .toList();
        long keepMillis = TimeUnit.SECONDS.toMillis(number(ConfigKey.JOURNAL_KEEP_SECONDS));
        return channels.isEmpty() && locks.isEmpty()
                ? null
                : new JournalSettings(
                        channels,
                        keepMillis,
                        number(ConfigKey.JOURNAL_BYTES_PER_SHARD),
                        webhooks,
                        isDefault(ConfigKey.JOURNAL_KEEP_SECONDS),
                        isDefault(ConfigKey.JOURNAL_BYTES_PER_SHARD),
                        locks);
    }

    private boolean isDefault(ConfigKey key) {
        return settings.sourceOf(key).equals("default");
    }

    private TableLimits lockTable() {
        return new TableLimits(
                number(ConfigKey.LOCK_TTL_MIN_SECONDS),
                number(ConfigKey.LOCK_TTL_MAX_SECONDS),
                number(ConfigKey.LOCK_TTL_DEFAULT_SECONDS),
                number(ConfigKey.LIMITS_LOCKS_PER_CHANNEL),
                number(ConfigKey.LIMITS_WAITERS_PER_LOCK),
                number(ConfigKey.LIMITS_LOCKS_PER_USER),
                number(ConfigKey.LIMITS_WAITERS_PER_USER),
                number(ConfigKey.LIMITS_CHANNELS_PER_SHARD),
                number(ConfigKey.LIMITS_METADATA_BYTES),
                number(ConfigKey.LIMITS_ANSWERS_PER_SESSION),
                number(ConfigKey.LIMITS_ANSWER_KEPT_MS),
                number(ConfigKey.SESSION_REMEMBERED_MS),
                TableLimits.STANDARD.deadlinesPerTickMax(),
                null,
                number(ConfigKey.LIMITS_PLACES_PER_USER),
                number(ConfigKey.LOCK_KEEP_MAX_SECONDS),
                ExpiryRules.read(text(ConfigKey.EXPIRY_CHANNELS)));
    }
}
