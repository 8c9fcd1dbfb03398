// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Which workloads there are, and on what each is run. */
final class WorkloadPlan {
    /** Foreign lock services, each with its usual client. */
    static final List<String> PEERS = List.of("redis", "redisson", "redisson-fenced", "etcd-3", "zookeeper-3");

    private static final List<String> PAGE_WORKLOADS = List.of(
            "views-3000",
            "failover-100",
            "owners-3200",
            "frozen-8000",
            "watchers-3000",
            "on-sale-10000",
            "idle-pages-10000");

    private static final Pattern SIZED_NAME =
            Pattern.compile("(views|failover|frozen|owners|on-sale|idle-pages|watchers)-([1-9][0-9]{1,5})");

    private final Map<String, Target> targets = new LinkedHashMap<>();
    private final Map<Workload, List<String>> plan = new LinkedHashMap<>();

    /**
     * @param jars by name; each is measured as one node and as a cluster
     * @param selected names of workloads; one of many pages may have any size
     */
    WorkloadPlan(Map<String, String> jars, List<String> selected) {
        add(new Program.TestProgram("floor", BaselineServer.class, List.of("floor")));
        add(new Program.TestProgram("echo", BaselineServer.class, List.of("echo")));
        jars.forEach(this::add);
        add(new Program.Archive("archive"));
        add(new Target.PeerTarget("bus", Program.javaCommand(BusDriver.class)));
        for (String peer : PEERS) {
            add(new Target.PeerTarget(peer, PeerDriver.javaCommand(peer)));
        }
        add(new Target.BroadcastTarget("ws", PeerDriver.nodeCommand("ws"), Broadcast.Protocol.BARE));
        add(new Target.BroadcastTarget("socketio", PeerDriver.nodeCommand("socketio"), Broadcast.Protocol.SOCKET_IO));
        addMicrobenchmark(
                "codec",
                new Microbenchmark("ours", CodecBenchmark.class, "ours"),
                new Microbenchmark("JsonObject", CodecBenchmark.class, "jsonObject"));
        addMicrobenchmark(
                "machine",
                new Microbenchmark("pair", LockTableBenchmark.class, "pair"),
                new Microbenchmark("hand-off", LockTableBenchmark.class, "handOff"));
        plan(List.copyOf(jars.keySet()));
        Stream.concat(PAGE_WORKLOADS.stream(), selected.stream())
                .distinct()
                .forEach(name -> planPages(name, List.copyOf(jars.keySet())));
    }

    private void add(String name, String classPath) {
        add(new Program.Node(name, classPath, false, Map.of()));
        add(new Program.Node(name + "-gateways2", classPath, false, Map.of("RTM_HTTP_THREADS", "2")));
        add(new Program.Node(name + "-disk", classPath, true, Map.of()));
        add(new Program.Cluster(name + "-5-disk", classPath, 5, true, Map.of()));
        add(new Program.Cluster(name + "-6-disk", classPath, 6, true, Map.of()));
        add(new Program.Cluster(name + "-9-disk", classPath, 9, true, Map.of()));
        add(new Program.Cluster(name + "-3", classPath, 3, false, Map.of()));
        add(new Program.Cluster(name + "-3-disk", classPath, 3, true, Map.of()));
        add(new Program.Cluster(name + "-3-disk-shards1", classPath, 3, true, Map.of("RTM_CLUSTER_SHARDS", "1")));
        add(new Program.DevProgram(name + "-dev3", classPath, 3));
        add(new Program.BareVertx("bare-" + name, classPath, 1));
        add(new Program.BareVertx("bare-" + name + "-3", classPath, 3));
    }

    private void add(Program program) {
        add(new Target.ServiceTarget(program));
    }

    private void add(Target target) {
        targets.put(target.name(), target);
    }

    private void addMicrobenchmark(String workload, Microbenchmark... methods) {
        List.of(methods).forEach(this::add);
        plan.put(
                new Microbenchmark.JmhWorkload(workload),
                Stream.of(methods).map(Microbenchmark::name).toList());
    }

    private void plan(List<String> singleNode) {
        List<String> threeNodes = withAffixes("", singleNode, "-3");
        List<String> onDisk = concat(List.of(
                withAffixes("", singleNode, "-disk"),
                withAffixes("", singleNode, "-3-disk"),
                withAffixes("", singleNode, "-3-disk-shards1")));
        List<String> twoGateways = withAffixes("", singleNode, "-gateways2");
        List<String> all =
                concat(List.of(List.of("floor", "echo"), singleNode, twoGateways, threeNodes, onDisk, PEERS));
        plan.put(new Pairs("pairs-1", 1, 1), concat(List.of(all, List.of("bus"))));
        plan.put(new Pairs("pairs-64", 64, 1), all);
        plan.put(new Pairs("pairs-64x16", 64, 16), all);
        plan.put(
                new HandOff("handoff-8", 8, false),
                concat(List.of(List.of("floor"), singleNode, twoGateways, threeNodes, PEERS)));
        plan.put(new HandOff("handoff-8-across", 8, true), concat(List.of(threeNodes, PEERS)));
        plan.put(new HandOff("handoff-1", 1, false), concat(List.of(List.of("floor"), singleNode, threeNodes)));
        plan.put(new HandOff("handoff-2000", 2000, false), concat(List.of(List.of("floor"), singleNode, threeNodes)));
        plan.put(
                new FanOut("fanout-1000", 1000),
                concat(List.of(List.of("floor"), singleNode, threeNodes, List.of("ws", "socketio"))));
        plan.put(new IdleConnections("idle-5000", 5000), concat(List.of(List.of("floor"), singleNode)));
        plan.put(new HeldLocks("held-50000", 5_000, 10), singleNode);
        plan.put(new LoggedOutClients("logouts-12x64", 12), concat(List.of(singleNode, threeNodes)));
        List<String> singleNodeOnDisk = withAffixes("", singleNode, "-disk");
        plan.put(
                new StartUp("start"),
                concat(List.of(
                        withAffixes("bare-", singleNode, ""), singleNode, singleNodeOnDisk, List.of("archive"))));
        plan.put(new FirstGrant("first-grant"), concat(List.of(singleNodeOnDisk, List.of("archive"))));
        plan.put(new Restart("restart-50000", 5_000, 10), singleNodeOnDisk);
        plan.put(
                new StartUp("start-3"),
                concat(List.of(withAffixes("bare-", singleNode, "-3"), withAffixes("", singleNode, "-dev3"))));
        plan.put(new ScalingOut("scaling"), clustersOfAnySize(singleNode));
        plan.put(new IdleNodes("idle-nodes"), threeNodes);
    }

    private void planPages(String name, List<String> jars) {
        Matcher sized = SIZED_NAME.matcher(name);
        if (!sized.matches()) {
            return;
        }
        int pages = Integer.parseInt(sized.group(2));
        List<String> threeNodes = withAffixes("", jars, "-3-disk");
        List<String> anySize = clustersOfAnySize(jars);
        switch (sized.group(1)) {
            case "views" -> plan.put(new PageViews(name, pages), anySize);
            case "failover" -> plan.put(new NodeFailover(name, pages, Page.Owners.EVERY_FIFTH, false), threeNodes);
            case "frozen" -> plan.put(new NodeFailover(name, pages, Page.Owners.EVERY_FIFTH, true), threeNodes);
            case "owners" -> plan.put(new NodeFailover(name, pages, Page.Owners.ALL, false), threeNodes);
            case "watchers" -> plan.put(new IdlePages(name, pages, Page.Owners.NONE), jars);
            case "on-sale" -> plan.put(new OnSale(name, pages), threeNodes);
            default ->
                plan.put(
                        new IdlePages(name, pages, Page.Owners.EVERY_FIFTH),
                        concat(List.of(List.of("floor"), jars, anySize)));
        }
    }

    private static List<String> clustersOfAnySize(List<String> jars) {
        return concat(Stream.of("-3-disk", "-5-disk", "-6-disk", "-9-disk")
                .map(suffix -> withAffixes("", jars, suffix))
                .toList());
    }

    private static List<String> withAffixes(String prefix, List<String> names, String suffix) {
        return names.stream().map(name -> prefix + name + suffix).toList();
    }

    private static List<String> concat(List<List<String>> lists) {
        return lists.stream().flatMap(List::stream).toList();
    }

    Iterable<Workload> workloads() {
        return plan.keySet();
    }

    List<Target> targets(Workload workload, List<String> selected) {
        return plan.get(workload).stream()
                .filter(name -> selected.isEmpty() || selected.contains(name))
                .map(targets::get)
                .toList();
    }

    /** @throws IllegalArgumentException when a name is none of ours, which would silently measure nothing */
    void checkNames(List<String> workloads, List<String> selected) {
        List<String> known = new ArrayList<>(targets.keySet());
        plan.keySet().forEach(workload -> known.add(workload.name()));
        for (String name : concat(List.of(workloads, selected))) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(name + ": none of " + known);
            }
        }
    }
}
