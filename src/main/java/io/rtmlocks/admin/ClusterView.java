// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.admin;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.config.Config;
import io.rtmlocks.lock.ChannelKey;
import io.rtmlocks.lock.OperatorView;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries all nodes and merges their replies into a view of the whole cluster. If two nodes claim to lead a shard, the one with the higher
 * term counts. Nodes that do not reply are listed in {@code silentNodes}.
 */
final class ClusterView {

    private final Config config;
    private final AdminNode node;
    private final NodeBus bus;
    private final NodeQueries nodes;
    private final ShardMap shardMap;

    ClusterView(Config config, AdminNode node, NodeBus bus, NodeQueries nodes) {
        this.config = config;
        this.node = node;
        this.bus = bus;
        this.nodes = nodes;
        this.shardMap = new ShardMap(config.cluster().shards());
    }

    Future<JsonObject> nodes() {
        return nodes.queryAll(NodeQuery.of(NodeQuery.Kind.NODE)).map(replies -> {
            Map<String, JsonObject> all = new TreeMap<>();
            replies.byAddress().forEach((address, reply) -> add(all, respondingNode(address, reply)));
            replies.unresponsive().forEach(address -> add(all, unresponsiveNode(address)));
            addMembers(all);
            addLags(all, replies);
            return new JsonObject()
                    .put("askedNode", config.node().name())
                    .put("size", all.size())
                    .put("majority", bus.liveNodes().hasQuorum())
                    .put("differentSettings", differentSettings(replies))
                    .put("nodes", new JsonArray(List.copyOf(all.values())));
        });
    }

    private static void add(Map<String, JsonObject> nodes, JsonObject added) {
        nodes.put(added.getString("node"), added);
    }

    /** Adds what the queried node knows of the cluster, also the nodes that are down. */
    private void addMembers(Map<String, JsonObject> nodes) {
        for (AdminNode.MemberState member : node.members()) {
            nodes.computeIfAbsent(member.name(), name -> missingNode(name, "the node is down or unreachable: start it"))
                    .put("zone", member.zone())
                    .put("leaving", member.isLeaving())
                    .put("shards", new JsonArray(List.copyOf(new TreeSet<>(member.shards()))));
        }
    }

    /** The most entries that a replica of a node lacks. */
    private static void addLags(Map<String, JsonObject> nodes, NodeQueries.Replies replies) {
        Map<Integer, Long> lastIndexes = new HashMap<>();
        replies.objects("shards")
                .forEach(replica ->
                        lastIndexes.merge(replica.getInteger("shard"), replica.getLong("lastIndex"), Math::max));
        replies.byAddress().forEach((address, reply) -> {
            long lag = NodeQueries.objects(reply, "shards")
                    .mapToLong(replica ->
                            lastIndexes.getOrDefault(replica.getInteger("shard"), 0L) - replica.getLong("lastIndex"))
                    .max()
                    .orElse(0);
            nodes.computeIfPresent(NodeQueries.nameOf(address), (name, entry) -> entry.put("lag", lag));
        });
    }

    private static JsonArray differentSettings(NodeQueries.Replies replies) {
        Map<String, JsonObject> settings = new HashMap<>();
        replies.byAddress()
                .forEach((address, reply) ->
                        settings.put(NodeQueries.nameOf(address), reply.getJsonObject("settings", new JsonObject())));
        return differentSettings(settings);
    }

    /** The settings that differ, such as {@code limits.locksPerChannel differs: 2000 on n0, 1000 on n1}. */
    static JsonArray differentSettings(Map<String, JsonObject> settingsByNode) {
        Map<String, Map<String, String>> values = new TreeMap<>();
        settingsByNode.forEach((node, settings) ->
                settings.forEach(setting -> values.computeIfAbsent(setting.getKey(), name -> new TreeMap<>())
                        .put(node, String.valueOf(setting.getValue()))));
        JsonArray differences = new JsonArray();
        values.forEach((name, byNode) -> {
            if (byNode.values().stream().distinct().count() > 1) {
                differences.add(byNode.entrySet().stream()
                        .map(each -> each.getValue() + " on " + each.getKey())
                        .collect(Collectors.joining(", ", name + " differs: ", "")));
            }
        });
        return differences;
    }

    private static JsonObject respondingNode(String address, JsonObject reply) {
        String notReadyReason = reply.getString("whyNotReady");
        List<JsonObject> shards = NodeQueries.objects(reply, "shards").toList();
        return nodeIdentity(address)
                .put("answers", true)
                .put("ready", notReadyReason.isEmpty())
                .put("why", notReadyReason)
                .put("release", reply.getString("release"))
                .put("clientsUrl", reply.getString("clientsUrl"))
                .put("managementUrl", reply.getString("managementUrl"))
                .put("connections", reply.getInteger("connections", 0))
                .put("httpConnections", reply.getInteger("httpConnections", 0))
                .put("leads", shards.stream().filter(ClusterView::isLeader).count())
                .put("replicas", shards.size());
    }

    private static JsonObject unresponsiveNode(String address) {
        return missingNode(
                        NodeQueries.nameOf(address),
                        "the node did not answer in time: it is stopped, overloaded or unreachable")
                .mergeIn(nodeIdentity(address));
    }

    private static JsonObject missingNode(String name, String reason) {
        return new JsonObject()
                .put("node", name)
                .put("incarnation", "")
                .put("address", "")
                .put("answers", false)
                .put("ready", false)
                .put("why", reason);
    }

    private static JsonObject nodeIdentity(String address) {
        return new JsonObject()
                .put("node", NodeQueries.nameOf(address))
                .put("incarnation", NodeQueries.incarnationOf(address))
                .put("address", address);
    }

    private static boolean isLeader(JsonObject replica) {
        return replica.getInteger("term") > 0;
    }

    Future<JsonObject> shards() {
        return nodes.queryAll(NodeQuery.of(NodeQuery.Kind.NODE)).map(replies -> {
            Map<Integer, List<JsonObject>> byShard = new HashMap<>();
            replies.byAddress()
                    .forEach((address, reply) -> NodeQueries.objects(reply, "shards")
                            .forEach(replica -> byShard.computeIfAbsent(
                                            replica.getInteger("shard"), number -> new ArrayList<>())
                                    .add(replica.put("node", NodeQueries.nameOf(address)))));
            JsonArray shards = new JsonArray();
            for (int number = 0; number < config.cluster().shards(); number++) {
                shards.add(shardEntry(number, byShard.getOrDefault(number, List.of())));
            }
            return withUnresponsive(replies, new JsonObject().put("shards", shards));
        });
    }

    private static JsonObject shardEntry(int number, List<JsonObject> replicas) {
        JsonObject leader = currentLeader(replicas.stream());
        long lastIndexMax = replicas.stream()
                .mapToLong(replica -> replica.getLong("lastIndex"))
                .max()
                .orElse(0);
        JsonArray all = new JsonArray();
        for (JsonObject replica : replicas) {
            all.add(new JsonObject()
                    .put("node", replica.getString("node"))
                    .put("votes", replica.getBoolean("votes"))
                    .put("lag", lastIndexMax - replica.getLong("lastIndex")));
        }
        return new JsonObject()
                .put("shard", number)
                .put("leader", leader.getString("node", ""))
                .put("term", leader.getInteger("term", 0))
                .put("channels", leader.getInteger("channels", 0))
                .put("sessions", leader.getInteger("sessions", 0))
                .put("replicas", all);
    }

    /** The replica that leads with the highest term; an empty object if there is none. */
    private static JsonObject currentLeader(Stream<JsonObject> replicas) {
        return replicas.filter(replica -> replica.containsKey("term") && isLeader(replica))
                .max(Comparator.comparing(replica -> replica.getInteger("term")))
                .orElseGet(JsonObject::new);
    }

    private static JsonObject withUnresponsive(NodeQueries.Replies replies, JsonObject body) {
        return body.put("silentNodes", new JsonArray(replies.unresponsiveNames()));
    }

    Future<JsonObject> channels(OperatorView.ListQuery filter) {
        return listEntries(NodeQuery.Kind.CHANNELS, "channels", filter);
    }

    Future<JsonObject> locks(OperatorView.ListQuery filter) {
        return listEntries(NodeQuery.Kind.LOCKS, "locks", filter);
    }

    /** Requests one entry more than it returns, to know whether there is another page. */
    private Future<JsonObject> listEntries(NodeQuery.Kind kind, String name, OperatorView.ListQuery filter) {
        OperatorView.ListQuery filterWithOneMore = new OperatorView.ListQuery(
                filter.channel(), filter.text(), filter.heldOnly(), filter.after(), filter.entriesMax() + 1);
        return nodes.queryAll(NodeQuery.of(kind, filterWithOneMore)).map(replies -> {
            Map<Integer, JsonObject> leaders = new HashMap<>();
            replies.objects("shards")
                    .filter(ClusterView::isLeader)
                    .forEach(each -> leaders.merge(
                            each.getInteger("shard"),
                            each,
                            (first, second) -> currentLeader(Stream.of(first, second))));
            List<JsonObject> all = leaders.values().stream()
                    .flatMap(shard -> NodeQueries.objects(shard, "entries"))
                    .sorted(Comparator.comparing(NodeQuery::position))
                    .toList();
            int shown = Math.min(all.size(), filter.entriesMax());
            JsonObject body = new JsonObject()
                    .put(name, new JsonArray(all.subList(0, shown)))
                    .put("shardsWithoutLeader", config.cluster().shards() - leaders.size());
            return withUnresponsive(replies, all.size() > shown ? body.put("next", cursor(all.get(shown - 1))) : body);
        });
    }

    /** The position of an entry; the next page begins after it. */
    private static String cursor(JsonObject entry) {
        return AdminRoute.urlEncode(entry.getString("channel"))
                + '/'
                + entry.getString("channelType")
                + '/'
                + AdminRoute.urlEncode(entry.getString("lockName", ""));
    }

    Future<JsonObject> lock(ChannelKey channel, String lockName) {
        return queryLock(channel, lockName).map(replies -> {
            JsonObject leader = currentLeader(replies.byAddress().values().stream());
            JsonObject lock = leader.getJsonObject("lock");
            List<JsonObject> history =
                    MergedLockHistory.merge(replies.byAddress().values());
            if (leader.isEmpty() && history.isEmpty()) {
                throw new AdminException(
                        503, "the leader of the lock's shard did not answer: try again in a few seconds");
            }
            if (lock == null && history.isEmpty()) {
                throw new AdminException(404, "there is no lock '" + lockName + "' in the channel");
            }
            JsonObject body = new JsonObject()
                    .put("channel", channel.name())
                    .put("channelType", channel.type().name())
                    .put("lockName", lockName)
                    .put("history", new JsonArray(history))
                    .put("holds", MergedLockHistory.holdPeriods(history));
            if (lock != null) {
                body.put("lock", withNodeNames(lock));
            }
            return withUnresponsive(replies, body);
        });
    }

    private Future<NodeQueries.Replies> queryLock(ChannelKey channel, String lockName) {
        return nodes.queryAll(NodeQuery.ofLock(NodeQuery.Kind.LOCK, shardMap.shardOf(channel), channel, lockName));
    }

    private static JsonObject withNodeNames(JsonObject lock) {
        Stream.concat(Stream.ofNullable(lock.getJsonObject("heldBy")), NodeQueries.objects(lock, "queue"))
                .forEach(user -> user.put("node", NodeQueries.nameOf(user.getString("node"))));
        return lock;
    }

    /**
     * Executes an action on a lock. Sends it only to one leader: a second execution could hit the next owner.
     *
     * @param conditions further fields of the query
     */
    Future<JsonObject> execute(NodeQuery.Kind kind, ChannelKey channel, String lockName, JsonObject conditions) {
        return queryLock(channel, lockName)
                .compose(replies -> replies.byAddress().entrySet().stream()
                        .filter(reply -> reply.getValue().getInteger("term", 0) > 0)
                        .max(Comparator.comparing(reply -> reply.getValue().getInteger("term")))
                        .map(leader -> nodes.execute(leader.getKey(), actionQuery(kind, channel, lockName, conditions)))
                        .orElseGet(() -> Future.failedFuture(new AdminException(
                                503,
                                "the leader of the lock's shard did not answer, and nothing was changed: try again"))))
                .map(ClusterView::resultOrThrow);
    }

    private NodeQuery actionQuery(NodeQuery.Kind kind, ChannelKey channel, String lockName, JsonObject conditions) {
        NodeQuery query = NodeQuery.ofLock(kind, shardMap.shardOf(channel), channel, lockName);
        query.parameters().mergeIn(conditions);
        return query;
    }

    private static JsonObject resultOrThrow(JsonObject reply) {
        int status = (Integer) reply.remove("status");
        if (status != 200) {
            throw new AdminException(status, reply.getString("error"));
        }
        return reply;
    }

    /** @param selector a {@code userId} or a {@code sessionId} */
    Future<JsonObject> disconnect(JsonObject selector) {
        return nodes.queryAll(new NodeQuery(NodeQuery.Kind.DISCONNECT, selector))
                .map(replies -> {
                    int count = replies.byAddress().values().stream()
                            .mapToInt(reply -> reply.getInteger("disconnected"))
                            .sum();
                    return withUnresponsive(replies, new JsonObject().put("disconnected", count));
                });
    }

    Future<JsonObject> drain(String name) {
        return bus.liveNodes().addresses().stream()
                .filter(address -> NodeQueries.nameOf(address).equals(name))
                .findFirst()
                .map(address -> nodes.execute(address, NodeQuery.of(NodeQuery.Kind.DRAIN)))
                .orElseGet(() -> Future.failedFuture(new AdminException(404, "no such node is running")))
                .map(done -> new JsonObject().put("node", name).put("draining", true));
    }

    /** Tells all nodes to give the replicas of a node away. Can be repeated. */
    Future<JsonObject> removeNode(String name) {
        if (node.members().stream().noneMatch(each -> each.name().equals(name))) {
            return Future.failedFuture(new AdminException(404, "no node of this name belongs to the cluster"));
        }
        String problem = node.removalProblem(name);
        if (problem != null) {
            return Future.failedFuture(new AdminException(409, problem));
        }
        return nodes.queryAll(new NodeQuery(NodeQuery.Kind.REMOVE_NODE, new JsonObject().put("node", name)))
                .map(replies -> withUnresponsive(
                        replies, new JsonObject().put("node", name).put("leaving", true)));
    }

    Future<JsonObject> actions() {
        return nodes.queryAll(NodeQuery.of(NodeQuery.Kind.ACTIONS)).map(replies -> {
            List<JsonObject> latest = replies.objects("actions")
                    .sorted(Comparator.comparing((JsonObject action) -> -action.getLong("timestamp")))
                    .limit(AuditLog.ENTRIES_MAX)
                    .toList();
            return withUnresponsive(replies, new JsonObject().put("actions", new JsonArray(latest)));
        });
    }
}
