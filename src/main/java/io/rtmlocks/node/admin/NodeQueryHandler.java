// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static io.rtmlocks.node.admin.JsonFields.json;

import io.rtmlocks.config.ConfigKey;
import io.rtmlocks.lock.OperatorView;
import io.rtmlocks.lock.OperatorView.ListQuery;
import io.rtmlocks.lock.journal.Journal;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.lock.model.Search;
import io.rtmlocks.node.admin.PageSearch.Found;
import io.rtmlocks.shard.HostedShards;
import io.rtmlocks.shard.LeaderWebhooks;
import io.rtmlocks.shard.LockHistory;
import io.rtmlocks.shard.ShardVerticle;
import io.rtmlocks.shard.UnknownOutcomeException;
import io.rtmlocks.telemetry.LogEvent;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replies to a {@link NodeQuery} with the state of this node and of its shards. Reads each shard on the context of the shard. */
final class NodeQueryHandler {
    private static final Logger LOG = LoggerFactory.getLogger(NodeQueryHandler.class);

    /** The maximum number of locks in each of the lists of deadlocks, long queues and long holds. */
    static final int ATTENTION_ENTRIES_MAX = 5;

    private final AdminNode node;
    private final HostedShards shards;
    private final UserUsage usage;
    private final AuditLog auditLog;
    private final Activity activity;

    NodeQueryHandler(AdminNode node, HostedShards shards, UserUsage usage, AuditLog auditLog, Activity activity) {
        this.node = node;
        this.shards = shards;
        this.usage = usage;
        this.auditLog = auditLog;
        this.activity = activity;
    }

    AdminNode node() {
        return node;
    }

    Future<JsonObject> reply(NodeQuery query) {
        return switch (query.kind()) {
            case NODE -> nodeStatus();
            case CHANNELS, CHANNELS_OF_AUTHOR, SELECTED_CHANNELS ->
                listPage(query, (view, part) -> channels(view, query, part));
            case FIND_UNUSED -> queryShard(query, shard -> new PruningStep(shard, query).find());
            case REMOVE_UNUSED -> queryShard(query, shard -> new PruningStep(shard, query).remove());
            case REMOVE_CHANNEL -> execute(query, channelRemoval(query));
            case ATTENTION -> listEntries(view -> view.attention(ATTENTION_ENTRIES_MAX));
            case ACTIVITY -> Future.succeededFuture(JsonObject.of("samples", activity.samples()));
            case USERS -> usage.reply(query, this::listEntries);
            case SESSIONS -> usage.sessionsOf(query.optionalText("userId"));
            case DELETE_STORAGE ->
                execute(
                        query,
                        new Request.WriteMetadata(
                                query.channel(),
                                Operation.REMOVE_METADATA,
                                null,
                                Metadata.ANY_REVISION,
                                new Request.LockGuard("", 0, false, "")));
            case LOCKS, LOCKS_OF_OWNER, LOCKS_OF_WAITER, SELECTED_LOCKS ->
                listPage(query, (view, part) -> locks(view, query, part));
            case LOCK -> queryShard(query, shard -> Future.succeededFuture(lockDetails(shard, query)));
            case ACTIONS -> Future.succeededFuture(auditLog.toJson());
            case REVOKE ->
                execute(
                        query,
                        new Request.RevokeLock(
                                query.channel(),
                                query.lockName(),
                                query.parameters().getString("owner"),
                                new Revocation(query.optionalText("revokedBy"), query.optionalText("reason")),
                                query.fencingToken()));
            case REMOVE ->
                execute(
                        query,
                        new Request.RemoveLock(
                                query.channel(),
                                query.lockName(),
                                query.parameters().getBoolean("onlyIfFree", false),
                                query.fencingToken(),
                                0));
            case DISCONNECT -> disconnect(sessionFilter(query.parameters()));
            case REFUSED_EVENTS ->
                queryReplicas(NodeQueryHandler::refusedEvents).map(replicas -> JsonObject.of("shards", replicas));
            case SKIP_EVENT, RESEND_EVENT -> queryShard(query, shard -> executeOnEvent(shard.webhooks(), query));
            case DRAIN -> {
                node.drain().onFailure(failure -> LogEvent.DRAIN_INCOMPLETE.log(LOG, "why", failure));
                yield Future.succeededFuture(new JsonObject());
            }
            case REMOVE_NODE -> {
                node.remove(query.parameters().getString("node"));
                yield Future.succeededFuture(new JsonObject());
            }
        };
    }

    private static Request channelRemoval(NodeQuery query) {
        long unusedSince = query.parameters().getLong("unusedSince");
        return new Request.RemoveChannel(query.channel(), unusedSince, query.optionalText("etag"));
    }

    private static Search channels(OperatorView view, NodeQuery query, ListQuery part) {
        String author = query.optionalText("writtenBy");
        return author.isEmpty() ? view.channels(part) : view.channelsWrittenBy(author, part);
    }

    private static Search locks(OperatorView view, NodeQuery query, ListQuery part) {
        if (query.kind() == NodeQuery.Kind.LOCKS_OF_OWNER) {
            return view.locksHeldBy(query.optionalText("heldBy"), part);
        }
        String waiter = query.optionalText("awaitedBy");
        return waiter.isEmpty() ? view.locks(part) : view.locksAwaitedBy(waiter, part);
    }

    private Future<JsonObject> nodeStatus() {
        Future<List<JsonObject>> replicas = queryReplicas(NodeQueryHandler::replicaStatus);
        return replicas.compose(_ -> node.status())
                .map(status -> new JsonObject()
                        .put("connections", status.connections())
                        .put("httpConnections", status.httpConnections())
                        .put("release", status.release())
                        .put("clientsUrl", status.clientsUrl())
                        .put("managementUrl", status.managementUrl())
                        .put(
                                "whyNotReady",
                                status.service().isReady()
                                        ? ""
                                        : status.service().reason())
                        .put("serving", status.service().isServing())
                        .put("whyNeeded", status.service().stopProblem())
                        .put("service", json(status.service()))
                        .put("settings", new JsonObject(ConfigKey.agreedSettings(shards.limits())))
                        .put("shards", replicas.result()));
    }

    /** The fields that every reply about a replica has. The term is 0 unless the replica leads. */
    private static JsonObject replicaOf(ShardVerticle shard) {
        return replicaOf(shard.shard(), shard.leadingTerm());
    }

    private static JsonObject replicaOf(int shard, int term) {
        return JsonObject.of("shard", shard, "term", term);
    }

    private static JsonObject replicaStatus(ShardVerticle shard) {
        Journal.Counts journal = shard.counts().journal();
        return replicaOf(shard)
                .put("votes", shard.isVoter())
                .put("lastIndex", shard.lastIndex())
                .put("channels", shard.view().channels())
                .put("sessions", shard.view().sessions())
                .put("webhookBacklog", journal.backlog())
                .put("webhookDelayMs", journal.delayMillis());
    }

    private static JsonObject refusedEvents(ShardVerticle shard) {
        LeaderWebhooks webhooks = shard.webhooks();
        return replicaOf(shard).put("entries", json(webhooks == null ? List.of() : webhooks.refusals()));
    }

    private static Future<JsonObject> executeOnEvent(@Nullable LeaderWebhooks webhooks, NodeQuery query) {
        if (webhooks == null) {
            return Future.failedFuture("the leader has just changed and the action had no effect: try again");
        }
        String webhook = query.optionalText("webhook");
        String eventId = query.optionalText("id");
        return (query.kind() == NodeQuery.Kind.SKIP_EVENT
                        ? webhooks.skip(webhook, eventId)
                        : webhooks.resend(webhook, eventId))
                .map(result -> switch (result.kind()) {
                    case DONE -> JsonObject.of("status", 200, "webhook", webhook, "id", eventId);
                    case NOT_FOUND -> JsonObject.of("status", 404, "error", result.problem());
                    case REFUSED -> JsonObject.of("status", 409, "error", result.problem());
                    case UNKNOWN -> JsonObject.of("status", 504, "error", result.problem());
                });
    }

    private Future<JsonObject> listEntries(Function<OperatorView, Search> listingOf) {
        return Future.all(search(_ -> true, listingOf)).map(all -> replyWith(all.list()));
    }

    /** If the query has a {@code nodeLimit}, the reply has only that many entries of all shards together. */
    private Future<JsonObject> listPage(NodeQuery query, BiFunction<OperatorView, ListQuery, Search> listingOf) {
        int pageSize = query.parameters().getInteger("nodeLimit", Integer.MAX_VALUE);
        PageSearch page = new PageSearch(
                query.listFilter(),
                pageSize,
                (number, part) -> search(shard -> shard == number, view -> listingOf.apply(view, part)).stream()
                        .findFirst()
                        .orElseGet(() -> Future.succeededFuture(new Found(number, 0, List.of()))));
        return page.run(shards.numbers()).map(NodeQueryHandler::replyWith);
    }

    private List<Future<Found>> search(IntPredicate isIncluded, Function<OperatorView, Search> listingOf) {
        return shards.callEach(isIncluded, shard -> search(shard, listingOf)).stream()
                .map(search -> search.compose(Function.identity()))
                .toList();
    }

    private static Future<Found> search(ShardVerticle shard, Function<OperatorView, Search> listingOf) {
        int term = shard.leadingTerm();
        Future<List<Described>> entries =
                term == 0 ? Future.succeededFuture(List.of()) : shard.search(listingOf.apply(shard.view()));
        return entries.map(found -> new Found(shard.shard(), term, found));
    }

    private static JsonObject replyWith(List<Found> all) {
        List<JsonObject> replicas = all.stream()
                .map(found -> replicaOf(found.shard(), found.term())
                        .put("entries", json(found.entries()))
                        // Without this, a node of 2.0.0 would report a loose search as incomplete.
                        .put("matchesLoosely", true))
                .toList();
        return JsonObject.of("shards", replicas);
    }

    private Future<List<JsonObject>> queryReplicas(Function<ShardVerticle, JsonObject> query) {
        return shards.callAll(shard ->
                        Optional.of(shard).filter(ShardVerticle::isMember).map(query))
                .map(replies -> replies.stream().flatMap(Optional::stream).toList());
    }

    private static JsonObject lockDetails(ShardVerticle shard, NodeQuery query) {
        ChannelKey channel = query.channel();
        List<Hold> ended = new ArrayList<>(shard.history().holdsOf(channel, query.lockName()));
        ended.addAll(shard.view().recordedHolds(channel, query.lockName(), LockHistory.PER_LOCK_MAX));
        JsonObject reply = replicaOf(shard)
                .put("lastIndex", shard.lastIndex())
                // Without this, a node of 2.0.0 would leave the fencing token out of an operator's action.
                .put("checksTokens", true)
                .put("history", json(shard.history().transitionsOf(channel, query.lockName())))
                .put("endedHolds", json(ended))
                .put("lastingHolds", json(shard.view().lastingHolds(channel, query.lockName())));
        OperatorView.LockDetail lock =
                shard.leadingTerm() == 0 ? null : shard.view().lock(channel, query.lockName(), shard.nowMillis());
        return lock == null ? reply : reply.put("lock", json(lock));
    }

    private Future<JsonObject> queryShard(NodeQuery query, Function<ShardVerticle, Future<JsonObject>> action) {
        List<Future<Future<JsonObject>>> replies = shards.callEach(shard -> shard == query.shard(), action);
        return replies.isEmpty()
                ? Future.succeededFuture(new JsonObject())
                : replies.getFirst().compose(reply -> reply);
    }

    private Future<JsonObject> execute(NodeQuery query, Request request) {
        return queryShard(query, shard -> actionResult(execute(shard, request)));
    }

    static Future<Reply> execute(ShardVerticle shard, Request request) {
        return shard.executeAsOperator("admin." + UUID.randomUUID(), request);
    }

    /**
     * Converts the outcome of an action to a result with an HTTP status. An unknown outcome becomes status 504. Any other failure is passed
     * on, and means that the action had no effect.
     */
    static Future<JsonObject> actionResult(Future<Reply> reply) {
        return reply.map(NodeQueryHandler::resultOf)
                .recover(failure -> failure instanceof UnknownOutcomeException
                        ? Future.succeededFuture(JsonObject.of("status", 504, "error", failure.getMessage()))
                        : Future.failedFuture(failure));
    }

    private static JsonObject resultOf(Reply reply) {
        Rejection rejection = reply.rejection();
        if (rejection != null) {
            return new JsonObject()
                    .put("status", rejection.kind() == Rejection.Kind.NO_SUCH_LOCK ? 404 : 409)
                    .put("error", rejection.reason());
        }
        JsonObject result = json(reply).put("status", 200);
        return reply instanceof Reply.Revoked revoked && revoked.holderCount() > 1
                ? result.put("holderCount", revoked.holderCount())
                : result;
    }

    private Future<JsonObject> disconnect(BiPredicate<String, String> filter) {
        return Future.all(node.gateways().stream()
                        .map(gateway -> gateway.disconnect(filter))
                        .toList())
                .map(all ->
                        all.<List<String>>list().stream().flatMap(List::stream).toList())
                .map(userIds -> userIds.isEmpty()
                        ? JsonObject.of("disconnected", 0)
                        : JsonObject.of("disconnected", userIds.size(), "userId", userIds.getFirst()));
    }

    /** Matches all sessions of a user, or the session with an id. */
    private static BiPredicate<String, String> sessionFilter(JsonObject parameters) {
        return (userId, sessionId) ->
                userId.equals(parameters.getString("userId")) || sessionId.equals(parameters.getString("sessionId"));
    }
}
