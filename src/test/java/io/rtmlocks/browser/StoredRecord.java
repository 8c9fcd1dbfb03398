// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import io.vertx.core.MultiMap;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** The record behind {@code /record} of a {@link FormSite}. It refuses a submission whose version is out of date. */
final class StoredRecord {

    enum Outcome {
        SAVED,
        INVALID,
        FAILED
    }

    static final String PLAIN_FIELDS = """
            <label>Title <input name="title" value="{title}"></label>
            <label>Body <textarea name="body">{body}</textarea></label>""";

    /** As a framework does it: the HTML has no values. */
    static final String SCRIPTED_FIELDS = """
            <label>Title <input name="title"></label> <label>Body <textarea name="body"></textarea></label>
            <script>form.elements.title.value = "{title}"; form.elements.body.value = "{body}";</script>""";

    /** Values that are not stored, and change without a save. */
    static final String RESTLESS_FIELDS = """
            <input type="hidden" name="attachments" value="RANDOM"> <input type="hidden" name="rendered" value="SECONDS">
            <input type="hidden" name="once" value="RANDOM" data-rtm-token>
            <input type="hidden" name="kept" value="RANDOM" data-rtm-token="keep">""";

    private static final String FORM = """
            <rtm-lock channel="CHANNEL" name="7" token-url="/lock-token" LOCK_ATTRIBUTES>
              <form id="form" method="post">
                <input type="hidden" name="lock_version" value="{lock_version}"> %s <button id="save">Save</button>
              </form>
            </rtm-lock>
            <label>Search <input id="search"></label> <a href="/list">All documents</a>""";
    private static final String VERSION = "lock_version";

    /** The inside of the form, in which {@code {name}} stands for a value. */
    volatile String fields = PLAIN_FIELDS;

    /** Of each submission that has the current version. */
    volatile Outcome outcome = Outcome.SAVED;

    /** If not, the body is like a row of another table, and the site refuses a submission that the browser repeats. */
    volatile boolean isBodyInVersion = true;

    private final Set<String> submissions = new HashSet<>();
    private final Map<String, String> values = new TreeMap<>(Map.of("title", "Minutes", "body", "First", VERSION, "1"));

    synchronized String get(String name) {
        return Objects.requireNonNull(values.get(name), name);
    }

    synchronized void set(String name, String value) {
        values.put(name, value);
        values.put(VERSION, String.valueOf(Integer.parseInt(get(VERSION)) + 1));
    }

    synchronized void append(String name, String text) {
        set(name, get(name) + text);
    }

    synchronized Outcome save(MultiMap submitted) {
        boolean isRepeated = !submissions.add(submitted.toString()) && !isBodyInVersion;
        Outcome result = get(VERSION).equals(submitted.get(VERSION)) && !isRepeated ? outcome : Outcome.INVALID;
        if (result == Outcome.SAVED) {
            String title = get("title");
            values.replaceAll((name, value) ->
                    Objects.requireNonNullElse(submitted.get(name), value).strip());
            if (isBodyInVersion || !title.equals(get("title"))) {
                set(VERSION, get(VERSION));
            }
        }
        return result;
    }

    /** The form with the submitted values, and the stored ones for the rest. */
    synchronized String render(MultiMap submitted) {
        String form = FORM.formatted(fields)
                .replace("RANDOM", UUID.randomUUID().toString())
                .replace("SECONDS", String.valueOf(Instant.now().getEpochSecond()));
        for (String name : values.keySet()) {
            String value = Objects.requireNonNullElse(submitted.get(name), get(name));
            form = form.replace("{" + name + "}", value.replace("&", "&amp;").replace("\"", "&quot;"));
        }
        return form;
    }
}
