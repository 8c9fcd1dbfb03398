// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.MemberReport.Health;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Derives a {@link ClusterHealth} from the reports of one moment. Pure. */
final class HealthRules {

    private final String self;
    private final ClusterMap map;
    private final Map<String, Health> byNode;
    private final Set<String> missing;

    /** @param byNode the health of this node, and of those with which it has recently exchanged reports in both directions */
    HealthRules(String self, ClusterMap map, Map<String, Health> byNode) {
        this.self = self;
        this.map = map;
        this.missing = map.missingNodes();
        this.byNode = Map.copyOf(byNode);
    }

    ClusterHealth evaluate() {
        return new ClusterHealth(mostServedShards(), isConfirmed(), stopProblem());
    }

    private int mostServedShards() {
        return byNode.entrySet().stream()
                .filter(each -> !each.getKey().equals(self))
                .mapToInt(each -> each.getValue().servedShards())
                .max()
                .orElse(0);
    }

    private boolean isConfirmed() {
        return map.shardsOf(self).stream()
                .map(this::votersInSync)
                .allMatch(voters -> voters.contains(self) && byNode.keySet().containsAll(voters));
    }

    private String stopProblem() {
        if (map.groups().isEmpty()) {
            return ClusterHealth.UNKNOWN.stopProblem();
        }
        Set<String> readyOthers = byNode.entrySet().stream()
                .filter(each -> !each.getKey().equals(self) && each.getValue().isReady())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        if (readyOthers.size() <= map.nodes().size() / 2) {
            return "only " + readyOthers.size() + " of " + map.nodes().size()
                    + " nodes would be ready without this one, which is no quorum";
        }
        List<Integer> endangered = map.groups().keySet().stream()
                .filter(shard -> votersInSync(shard).stream()
                                .filter(readyOthers::contains)
                                .count()
                        <= map.groupOf(shard).voters().size() / 2)
                .toList();
        return endangered.isEmpty()
                ? ""
                : "shards " + endangered + " would have no quorum of up-to-date replicas without this node";
    }

    /** The voters that are present and up to date, according to the shard's leader. Empty if there is no recent report from a leader. */
    private List<String> votersInSync(int shard) {
        Health leader = byNode.get(map.leaders().getOrDefault(shard, ""));
        return map.groupOf(shard).voters().stream()
                .filter(voter -> leader != null && !leader.laggingVoters().contains(voter) && !missing.contains(voter))
                .toList();
    }
}
