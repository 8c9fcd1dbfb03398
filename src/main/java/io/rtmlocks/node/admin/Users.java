// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static io.rtmlocks.node.admin.JsonFields.json;

import io.rtmlocks.auth.SignOut;
import io.rtmlocks.auth.SignOut.SeenTokens;
import io.rtmlocks.gateway.BlockResult;
import io.rtmlocks.gateway.GatewayUsers;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.lock.model.UserBlock;
import io.rtmlocks.node.admin.NodeQueries.Replies;
import io.rtmlocks.node.admin.NodeQuery.Kind;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Finds the users who use the most resources in the whole cluster, signs them out, and lifts their blocks. Can be called on any context.
 */
final class Users {

    static final int BAN_SECONDS_MAX = 365 * 24 * 3_600;

    private final AdminNode node;
    private final NodeQueries queries;

    Users(AdminNode node, NodeQueries queries) {
        this.node = node;
        this.queries = queries;
    }

    /** The sessions that a sign-out has found, and the result of blocking the user. */
    record SignedOut(Replies sessions, BlockResult result) {
        /** @throws AdminException unless all shards have confirmed that the user is blocked */
        JsonObject asDisconnect() {
            var _ = blockOf(result);
            return disconnected(sessions, "sessions").put("changed", true);
        }
    }

    /**
     * Lists the heaviest users. In a first round, each node and shard reports its own heaviest users. A user might appear in only some of
     * those reports, so a second round asks for the totals of all candidates.
     */
    Future<JsonObject> largest(String order, int limit) {
        return queries.queryAll(new NodeQuery(Kind.USERS, JsonObject.of("limit", limit)))
                .compose(candidates -> {
                    List<String> userIds = first(UserUsage.merge(candidates), order, 2 * limit).stream()
                            .map(user -> user.getString("userId"))
                            .toList();
                    return usageOf(userIds)
                            .map(totals -> gapsOfUsage(candidates)
                                    .plus(gapsOfUsage(totals))
                                    .addTo(JsonObject.of("users", first(UserUsage.merge(totals), order, limit))));
                });
    }

    /** Usage needs all nodes and all shards: the nodes count sessions and work, and the shards count everything else. */
    private static Gaps gapsOfUsage(Replies replies) {
        return replies.ofNodes().plus(replies.ofShards());
    }

    private Future<Replies> usageOf(List<String> userIds) {
        return queries.queryAll(new NodeQuery(Kind.USERS, JsonObject.of("userIds", userIds)));
    }

    private static List<JsonObject> first(Map<String, JsonObject> users, String order, int limit) {
        return users.values().stream()
                .sorted(Comparator.comparingDouble((JsonObject user) -> -user.getDouble(order))
                        .thenComparing(user -> user.getString("userId")))
                .limit(limit)
                .toList();
    }

    /** The usage and block of one user. For an unknown user, all counts are 0. */
    Future<JsonObject> user(String userId) {
        Future<List<UserBlock>> blocks = blocksInForce();
        return blocks.compose(_ -> usageOf(List.of(userId))).map(replies -> {
            JsonObject body =
                    JsonObject.of("user", UserUsage.merge(replies).getOrDefault(userId, UserUsage.nothing(userId)));
            blocks.result().stream()
                    .filter(block -> block.userId().equals(userId))
                    .forEach(block -> body.put("block", json(block)));
            return gapsOfUsage(replies).addTo(body);
        });
    }

    /** Lists the blocked users. The gateway learns of blocks from the shards, so it may lack those of a shard that has no leader. */
    Future<JsonObject> blocks(int limit) {
        Future<Gaps> gaps = queries.shardGaps();
        return gaps.compose(_ -> blocksInForce()).map(blocks -> {
            List<JsonObject> latest = blocks.stream()
                    .sorted(Comparator.comparingLong(UserBlock::stampMillis).reversed())
                    .limit(limit)
                    .map(JsonFields::json)
                    .toList();
            return gaps.result().addTo(JsonObject.of("blocks", latest, "total", blocks.size()));
        });
    }

    private Future<List<UserBlock>> blocksInForce() {
        return gateway()
                .blocks()
                .recover(failure -> Future.failedFuture(new AdminException(503, String.valueOf(failure.getMessage()))));
    }

    /**
     * The reply says whether the service knew the user. If it did not, the user is offline, or the id is mistyped. A node that hangs delays
     * that answer, so the block waits for it only if the id looks mistyped.
     */
    Future<JsonObject> signOut(String userId, long banSeconds, Revocation revocation, boolean isForced) {
        Future<Boolean> known = usageOf(List.of(userId))
                .map(usage ->
                        UserUsage.hasAnything(UserUsage.merge(usage).getOrDefault(userId, UserUsage.nothing(userId))));
        Future<Void> checked = isForced || PastedText.trim(userId).equals(userId)
                ? Future.succeededFuture()
                : known.compose(isKnown -> isKnown ? Future.succeededFuture() : Future.failedFuture(mistyped(userId)));
        long banMillis = TimeUnit.SECONDS.toMillis(banSeconds);
        return checked.compose(_ -> block(userId, banMillis, revocation, true))
                .compose(done -> known.map(isKnown -> {
                    int sessions = sum(done.sessions, "sessions");
                    UserBlock block = blockOf(done.result);
                    JsonObject reply =
                            JsonObject.of("sessions", sessions, "known", isKnown || sessions > 0, "block", json(block));
                    if (block.bannedUntilMillis() > block.stampMillis() + banMillis) {
                        reply.put("earlierBanUntil", block.bannedUntilMillis());
                    }
                    return done.sessions.ofNodes().addTo(reply);
                }));
    }

    private static AdminException mistyped(String userId) {
        return AdminException.unlessForced("the user id begins or ends with a space or an invisible character,"
                + " and the service knows no such user: did you mean '" + PastedText.trim(userId) + "'?");
    }

    private Future<SignedOut> block(String userId, long banMillis, Revocation revocation, boolean isStrict) {
        return queries.queryAll(new NodeQuery(Kind.SESSIONS, JsonObject.of("userId", userId)))
                .compose(sessions -> {
                    SeenTokens seen = sessions.byAddress().values().stream()
                            .map(reply -> new SeenTokens(reply.getLong("latestIssued"), reply.getLong("longestLife")))
                            .reduce(SeenTokens.NONE, SeenTokens::plus);
                    return gateway()
                            .signOut(new SignOut(userId, banMillis, revocation, seen, isStrict))
                            .map(result -> new SignedOut(sessions, result));
                });
    }

    Future<JsonObject> unblock(String userId) {
        return blocksInForce()
                .map(blocks -> blocks.stream().anyMatch(block -> block.userId().equals(userId)))
                .compose(wasBlocked -> lift(userId).map(JsonObject.of("userId", userId, "changed", wasBlocked)));
    }

    private Future<UserBlock> lift(String userId) {
        return gateway()
                .lift(userId)
                .compose(result -> result.outcome() == BlockResult.Outcome.NOT_BLOCKED
                        ? requireAllShards(503, "it is unknown whether the user is blocked: try again")
                                .map(result)
                        : Future.succeededFuture(result))
                .map(Users::blockOf);
    }

    private Future<Void> requireAllShards(int status, String consequence) {
        return queries.shardGaps().map(gaps -> {
            gaps.requireNone(status, consequence);
            return null;
        });
    }

    /** @throws AdminException unless all shards have confirmed that the user was blocked or unblocked */
    private static UserBlock blockOf(BlockResult result) {
        return switch (result.outcome()) {
            case DONE -> Objects.requireNonNull(result.block());
            case UNCONFIRMED ->
                throw new AdminException(
                        504,
                        result.missingShards()
                                + " shards did not answer in time. They follow as soon as they are back; repeat the request to make sure");
            case UNKNOWN ->
                throw new AdminException(
                        504,
                        "no shard answered in time, so the change is not in force yet and may be lost: repeat the request");
            case UNAVAILABLE ->
                throw new AdminException(
                        503,
                        "this node reaches no shard, so nothing was changed: try again when the cluster has a quorum");
            case FULL ->
                throw new AdminException(
                        409,
                        "the list of blocked users is full, so nothing changed: unblock some, or lower auth.tokenLifeMaxSeconds");
            case NOT_BLOCKED -> throw new AdminException(404, "the user is not blocked");
        };
    }

    /**
     * Signs a user out without a ban, or ends one session. If the user cannot be blocked, the sessions end all the same.
     *
     * @param selector a {@code userId} or a {@code sessionId}
     */
    Future<JsonObject> disconnect(JsonObject selector) {
        String userId = selector.getString("userId");
        if (userId == null) {
            return endSessions(selector);
        }
        return block(userId, 0, new Revocation("", ""), false)
                .compose(done -> done.result.block() == null
                        ? endSessions(selector)
                        : Future.succeededFuture(done.asDisconnect()));
    }

    private Future<JsonObject> endSessions(JsonObject selector) {
        return queries.queryAll(new NodeQuery(Kind.DISCONNECT, selector)).compose(replies -> {
            boolean isFound = selector.getString("sessionId") != null && sum(replies, "disconnected") > 0;
            if (!isFound) {
                replies.ofNodes().requireNone(504, "sessions may be left there: repeat the request");
            }
            JsonObject body = disconnected(replies, "disconnected").put("changed", sum(replies, "disconnected") > 0);
            replies.byAddress().values().stream()
                    .filter(reply -> isFound && reply.containsKey("userId"))
                    .forEach(reply -> body.put("userId", reply.getString("userId")));
            return requireAllShards(504, "the locks of the ended sessions may not be revoked yet: check them")
                    .map(body);
        });
    }

    private static JsonObject disconnected(Replies replies, String countField) {
        return replies.ofNodes().addTo(JsonObject.of("disconnected", sum(replies, countField)));
    }

    private static int sum(Replies replies, String field) {
        return replies.byAddress().values().stream()
                .mapToInt(reply -> reply.getInteger(field))
                .sum();
    }

    /** Any gateway will do, because they all know the same blocked users. */
    private GatewayUsers gateway() {
        return node.gateways().getFirst();
    }
}
