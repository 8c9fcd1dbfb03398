// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static io.rtmlocks.cli.AdminApiOptions.path;

import io.vertx.core.json.JsonObject;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code webhooks refused}, {@code skip} and {@code resend}, over the administration API. */
@Command(name = "webhooks", description = "Shows the events that a receiver keeps refusing, and skips or resends one.")
final class WebhooksCommand extends CommandGroup {

    private static final List<String> HEADS =
            List.of("WEBHOOK", "ID", "TIME", "TYPE", "CHANNEL", "LOCK", "ATTEMPTS", "WAITING", "PROBLEM");

    @Command(
            name = "refused",
            description = "Prints the events whose last attempt has failed, the oldest first.",
            footer = {"", "Example: rtm-locks webhooks refused"})
    void refused(
            @Mixin AdminApiOptions admin,
            @Option(names = "--json", description = "Print one JSON object, with the whole events.") boolean json)
            throws FailedException, InterruptedException {
        admin.printList(
                admin.get("webhooks/refused"), "events", json, "No refused events.", HEADS, WebhooksCommand::row);
    }

    private static List<String> row(JsonObject refusal) {
        JsonObject event = refusal.getJsonObject("event");
        JsonObject data = event.getJsonObject("data");
        return List.of(
                refusal.getString("webhook"),
                refusal.getString("id"),
                event.getString("timestamp"),
                event.getString("type"),
                data.getString("channel"),
                data.getString("lockName"),
                LockReport.textOf(refusal, "attempts"),
                LockReport.textOf(refusal, "waiting"),
                refusal.getString("problem"));
    }

    @Command(
            name = "skip",
            description = "Drops an event, so that those after it are sent. The receiver gets a journal.gap.",
            footer = {"", "Example: rtm-locks webhooks skip shop msg_3_1772529300000_17"})
    void skip(
            @Mixin AdminApiOptions admin,
            @Parameters(paramLabel = "WEBHOOK", description = "The name of the webhook.") String webhook,
            @Parameters(paramLabel = "ID", description = "The id of the event.") String eventId)
            throws FailedException, InterruptedException {
        admin.post(path("webhooks/{webhook}/events/{eventId}/skip", webhook, eventId), new JsonObject());
        out().println("Skipped. To send it later: rtm-locks webhooks resend " + webhook + " " + eventId);
    }

    @Command(
            name = "resend",
            description = "Sends an event of the journal once, immediately, even one that was skipped or delivered."
                    + " Fails if the receiver refuses it.",
            footer = {"", "Example: rtm-locks webhooks resend shop msg_3_1772529300000_17"})
    void resend(
            @Mixin AdminApiOptions admin,
            @Parameters(paramLabel = "WEBHOOK", description = "The name of the webhook.") String webhook,
            @Parameters(paramLabel = "ID", description = "The id of the event.") String eventId)
            throws FailedException, InterruptedException {
        admin.post(path("webhooks/{webhook}/events/{eventId}/resend", webhook, eventId), new JsonObject());
        out().println("The receiver has accepted the event.");
    }
}
