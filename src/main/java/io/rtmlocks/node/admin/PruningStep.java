// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import io.rtmlocks.lock.TableWalk;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.LockRef;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.shard.ShardVerticle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One step of {@link Pruning} on the leader of a shard. Each removal is a command of its own, which the table rejects if its channel or
 * lock has been used in the meantime. Confined to the shard's context.
 */
final class PruningStep {

    /** How many removals are in the log at a time, so that the commands of clients do not queue behind them. */
    private static final int REMOVALS_PER_ROUND = 100;

    /** A step begins no further round after this time, so that a slow disk does not make its request time out. */
    private static final long DURATION_MILLIS_MAX = TimeUnit.SECONDS.toMillis(2);

    private final ShardVerticle shard;
    private final NodeQuery query;
    private final long startMillis;
    private int removed;
    private int kept;

    /** Why the step has stopped early; null if it has not. */
    private @Nullable String problem;

    PruningStep(ShardVerticle shard, NodeQuery query) {
        this.shard = shard;
        this.query = query;
        this.startMillis = shard.nowMillis();
    }

    Future<JsonObject> find() {
        return walk(step -> {
            List<JsonObject> entries =
                    step.entries().stream().map(JsonFields::json).toList();
            return Future.succeededFuture(resultOf(step).put("entries", entries));
        });
    }

    Future<JsonObject> remove() {
        return walk(step -> removeFrom(0, step));
    }

    private Future<JsonObject> walk(Function<TableWalk.Step, Future<JsonObject>> action) {
        if (shard.leadingTerm() == 0) {
            return Future.failedFuture("the leader has just changed, so nothing was changed: try again");
        }
        JsonObject start = query.parameters().getJsonObject("from");
        ChannelKey from = start == null ? null : NodeQuery.channel(start);
        TableWalk walk = shard.view().walk();
        return action.apply(
                query.parameters().getBoolean("ofLocks")
                        ? walk.locks(query.selection(), sparesUsedChannels(), from)
                        : walk.channels(query.selection(), from));
    }

    private Future<JsonObject> removeFrom(int index, TableWalk.Step step) {
        if (problem != null) {
            String error = "shard " + shard.shard() + " stopped after " + removed
                    + " removals, and further ones may have taken effect: " + problem;
            return Future.succeededFuture(JsonObject.of("status", 504, "error", error));
        }
        int end = Math.min(step.entries().size(), index + REMOVALS_PER_ROUND);
        boolean isOver = index >= TableWalk.ENTRIES_PER_STEP || shard.nowMillis() - startMillis > DURATION_MILLIS_MAX;
        if (index == end || isOver) {
            return Future.succeededFuture(
                    resultOf(step.limit(index)).put("removed", removed).put("kept", kept));
        }
        List<Future<Reply>> replies = step.entries().subList(index, end).stream()
                .map(entry -> NodeQueryHandler.execute(shard, removalOf(entry.position())))
                .toList();
        return Future.join(replies).transform(_ -> {
            replies.forEach(this::count);
            // The last reply arrives while the shard applies a command, so the next round is a task of its own.
            Promise<Void> later = Promise.promise();
            Objects.requireNonNull(Vertx.currentContext()).runOnContext(later::complete);
            return later.future().compose(_ -> removeFrom(end, step));
        });
    }

    private boolean sparesUsedChannels() {
        return !query.parameters().getBoolean("force", false);
    }

    private Request removalOf(LockRef position) {
        long unusedSince = query.selection().unusedSinceUtcMillis();
        return position.lockName().isEmpty()
                ? new Request.RemoveChannel(position.channel(), unusedSince)
                : new Request.RemoveLock(
                        position.channel(), position.lockName(), false, 0, unusedSince, sparesUsedChannels());
    }

    /** What somebody else has removed in the meantime counts as neither removed nor kept. */
    private void count(Future<Reply> outcome) {
        if (outcome.failed()) {
            problem = String.valueOf(outcome.cause().getMessage());
            return;
        }
        Reply reply = outcome.result();
        Rejection rejection = reply.rejection();
        if (rejection == null) {
            boolean wasGone = reply instanceof Reply.ChannelRemoved gone && gone.lockCount() + gone.keyCount() == 0;
            removed += wasGone ? 0 : 1;
        } else if (rejection.kind() == Rejection.Kind.NOT_ACQUIRED) {
            kept++;
        } else if (rejection.kind() != Rejection.Kind.NO_SUCH_LOCK) {
            problem = rejection.reason();
        }
    }

    private static JsonObject resultOf(TableWalk.Step step) {
        ChannelKey next = step.next();
        return JsonObject.of("status", 200, "next", next == null ? null : NodeQuery.position(next, ""));
    }
}
