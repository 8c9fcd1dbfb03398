// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import io.rtmlocks.lock.model.Described;
import java.util.Comparator;
import java.util.List;

/**
 * What a node can do for its clients now. Health checks, metrics, the operators' page and the command line all show this one value.
 *
 * @param problems the worst first
 * @param isServing whether a load balancer should send clients to the node. This can be true for a node that is not ready, if no other node
 *     is in a better state
 * @param stopProblem why the service would be interrupted if the node stopped now; empty if it may stop
 */
public record ServiceState(List<Problem> problems, boolean isServing, String stopProblem) implements Described {

    public static final ServiceState READY = new ServiceState(List.of(), true, "");

    /** Nodes that start together find each other sooner than this. */
    private static final long QUORUM_WAIT_MILLIS = 30_000;

    /** The overall status of a node. The constants are ordered from worst to best. */
    public enum Status {
        /** The node cannot serve every channel, or the cluster cannot rely on it. */
        NOT_READY("not ready"),
        /** The node serves clients, who keep their locks and can release them, but some or all acquires do not succeed. */
        LIMITED("limited"),
        READY("ready");

        private final String text;

        Status(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /** Everything that can be wrong with a node, in the order in which an operator should look at it. */
    public enum Condition {
        DRAINING(Status.NOT_READY),
        STARTING(Status.NOT_READY),
        UNRESPONSIVE(Status.NOT_READY),
        DUPLICATE_NAME(Status.NOT_READY),
        REPLACED(Status.NOT_READY),
        SECOND_CLUSTER(Status.NOT_READY),
        NO_CLUSTER(Status.NOT_READY),
        DISK_STALLED(Status.NOT_READY),
        REPLICA_STOPPED(Status.NOT_READY),
        DATA_LOST(Status.NOT_READY),
        NO_QUORUM(Status.NOT_READY),
        WAITING_FOR_NODES(Status.NOT_READY),
        CATCHING_UP(Status.NOT_READY),
        NO_LEADER(Status.NOT_READY),
        NO_KEYS(Status.NOT_READY),
        LINK_BROKEN(Status.NOT_READY),
        GRANTS_HELD(Status.LIMITED),
        DISK_FULL(Status.LIMITED),
        STATE_FULL(Status.LIMITED),
        OTHER_CLUSTER(Status.READY),
        PERMANENT_STATE_HIGH(Status.READY),
        DISK_SLOW(Status.READY),
        UNDER_REPLICATED(Status.READY);

        private final Status status;

        Condition(Status status) {
            this.status = status;
        }
    }

    /**
     * A problem that the node currently has.
     *
     * @param reason a sentence for the operator
     * @param forMillis how long the problem has lasted so far
     * @param remainingMillis the time until the problem ends by itself; 0 if that is not known
     */
    public record Problem(Condition condition, String reason, long forMillis, long remainingMillis)
            implements Described {

        private boolean needsOperator() {
            return switch (condition) {
                case REPLACED, SECOND_CLUSTER, NO_CLUSTER, DATA_LOST -> true;
                case NO_QUORUM -> forMillis >= QUORUM_WAIT_MILLIS;
                default -> false;
            };
        }

        @Override
        public void describe(FieldWriter out) {
            out.text("condition", Label.lowerCaseName(condition))
                    .text("reason", reason)
                    .number("forMs", forMillis)
                    .optionalNumber("remainingMs", remainingMillis);
        }
    }

    public ServiceState {
        problems = problems.stream()
                .sorted(Comparator.comparing(Problem::condition))
                .toList();
    }

    public Status status() {
        return problems.isEmpty() ? Status.READY : problems.getFirst().condition.status;
    }

    /** Whether the node is ready. That includes {@link Status#LIMITED}, in which it serves clients but may not grant locks. */
    public boolean isReady() {
        return status() != Status.NOT_READY;
    }

    /** Whether the node waits for something that only an operator can do, so that a restart would not help. */
    public boolean needsOperator() {
        return problems.stream().anyMatch(Problem::needsOperator);
    }

    /** The reason for the worst problem, or an empty string if there is no problem. */
    public String reason() {
        return problems.isEmpty() ? "" : problems.getFirst().reason;
    }

    public boolean has(Condition condition) {
        return problems.stream().anyMatch(problem -> problem.condition == condition);
    }

    @Override
    public void describe(FieldWriter out) {
        out.text("status", status().text).optionalText("reason", reason());
        if (!problems.isEmpty()) {
            out.list("problems", problems);
        }
    }
}
