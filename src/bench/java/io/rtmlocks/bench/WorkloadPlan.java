// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The workloads, and the targets on which each can run. */
final class WorkloadPlan {

    private static final List<String> PAGE_WORKLOADS =
            List.of("views-3000", "failover-100", "owners-3200", "frozen-8000", "watchers-3000", "idle-pages-10000");

    private static final Pattern SIZED_NAME =
            Pattern.compile("(views|failover|frozen|owners|idle-pages|watchers)-([1-9][0-9]{1,5})");

    private final List<Target> floor =
            List.of(new Target.ServiceTarget(new Program.TestProgram("floor", BaselineServer.class)));
    private final List<Target> peers = List.of(
            new Target.PeerTarget("etcd", 1), new Target.PeerTarget("etcd", 3), new Target.PeerTarget("zookeeper", 3));
    private final List<Target> nats =
            List.of(new Target.ServiceTarget(new Nats("nats", 1)), new Target.ServiceTarget(new Nats("nats-3", 3)));
    private final List<Target> inMemory = new ArrayList<>();
    private final List<Target> onDisk = new ArrayList<>();
    private final List<Target> threeNodes = new ArrayList<>();
    private final List<Target> oneShard = new ArrayList<>();
    private final List<Target> largerClusters = new ArrayList<>();
    private final Map<Workload, List<Target>> plan = new LinkedHashMap<>();

    /**
     * @param builds by name; each is measured as one node and as a cluster
     * @param selected names of workloads; those with pages may have any size
     */
    WorkloadPlan(Map<String, String> builds, List<String> selected) {
        builds.forEach(this::addTargets);
        add(new Pairs("pairs-1", 1, 1), List.of(floor, inMemory, onDisk, threeNodes, peers));
        add(new Pairs("pairs-64", 64, 1), List.of(floor, inMemory, onDisk, threeNodes, oneShard, peers));
        add(new Pairs("pairs-64x16", 64, 16), List.of(floor, inMemory, onDisk, threeNodes, peers));
        add(new FirstMinute.OfNewCluster("first-minute"), List.of(threeNodes));
        add(new FirstMinute.OfRestartedNode("restarted-minute"), List.of(threeNodes));
        add(new EmptyNode("empty"), List.of(onDisk, threeNodes));
        add(new HandOff("handoff-8", 8), List.of(floor, inMemory));
        add(new SteadyPush("push-rooms", 300, 10, 600), List.of(nats, floor, inMemory, threeNodes));
        add(new SteadyPush("push-hall-10", 1, 1_000, 10), List.of(nats, floor, inMemory, threeNodes));
        add(new SteadyPush("push-hall-100", 1, 1_000, 100), List.of(nats, floor, inMemory, threeNodes));
        add(new HeldLocks("held-50000", 5_000, 10), List.of(inMemory));
        add(new StartUp("start"), List.of(onDisk, threeNodes));
        add(new StartUp.OfRestartedNode("restart-one"), List.of(threeNodes));
        add(new Restart("restart-50000", 5_000, 10), List.of(onDisk));
        add(new ScalingOut("scaling"), List.of(threeNodes, largerClusters));
        Stream.concat(PAGE_WORKLOADS.stream(), selected.stream()).distinct().forEach(this::addPageWorkload);
    }

    private void addTargets(String name, String build) {
        inMemory.add(new Target.ServiceTarget(new Program.Node(name, build, false)));
        onDisk.add(new Target.ServiceTarget(new Program.Node(name + "-disk", build, true)));
        for (int size : List.of(3, 6, 9)) {
            Program cluster = new Program.Cluster(name + "-" + size + "-disk", build, size, Map.of());
            (size == 3 ? threeNodes : largerClusters).add(new Target.ServiceTarget(cluster));
        }
        oneShard.add(new Target.ServiceTarget(
                new Program.Cluster(name + "-3-disk-1-shard", build, 3, Map.of("RTM_CLUSTER_SHARDS", "1"))));
    }

    private void addPageWorkload(String name) {
        Matcher sized = SIZED_NAME.matcher(name);
        if (!sized.matches()) {
            return;
        }
        int pages = Integer.parseInt(sized.group(2));
        switch (sized.group(1)) {
            case "views" -> add(new PageViews(name, pages), List.of(threeNodes, largerClusters));
            case "failover" -> add(new NodeFailover(name, pages, Page.Owners.EVERY_FIFTH, false), List.of(threeNodes));
            case "frozen" -> add(new NodeFailover(name, pages, Page.Owners.EVERY_FIFTH, true), List.of(threeNodes));
            case "owners" -> add(new NodeFailover(name, pages, Page.Owners.ALL, false), List.of(threeNodes));
            case "watchers" -> add(new IdlePages(name, pages, Page.Owners.NONE), List.of(inMemory));
            default -> add(new IdlePages(name, pages, Page.Owners.EVERY_FIFTH), List.of(threeNodes));
        }
    }

    private void add(Workload workload, List<List<Target>> targets) {
        plan.put(workload, targets.stream().flatMap(List::stream).toList());
    }

    Iterable<Workload> workloads() {
        return plan.keySet();
    }

    /** @param selected names in the order in which the targets take turns; empty for all */
    List<Target> targets(Workload workload, List<String> selected) {
        List<Target> all = plan.get(workload);
        return selected.isEmpty()
                ? all
                : selected.stream()
                        .flatMap(name -> all.stream().filter(each -> each.name().equals(name)))
                        .toList();
    }

    /** @throws IllegalArgumentException for an unknown name, which would otherwise measure nothing */
    void checkNames(List<String> workloads, List<String> targets) {
        List<String> known = Stream.concat(
                        plan.keySet().stream().map(Workload::name),
                        plan.values().stream().flatMap(List::stream).map(Target::name))
                .distinct()
                .toList();
        Stream.concat(workloads.stream(), targets.stream()).forEach(name -> {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(name + " is not one of " + known);
            }
        });
    }
}
