// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import io.rtmlocks.telemetry.FailureScope;
import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the real code of a simulated process throw in the middle of a step, without a switch in that code. Each reading of a clock and each
 * write to a socket or to the bus is a point at which it can happen; the stack tells which step has reached the point.
 */
public final class FailurePoints {

    /** A kind of step, with the beginnings of the names of its methods. */
    public enum Site {
        FRAME("gateway.ClientConnection.onText"),
        EFFECT("gateway.EffectHandler.handle"),
        FAN_OUT("gateway.fanout.FanOut.proceed"),
        RESYNC("gateway.upstream.ShardStream.startStream"),
        GATEWAY_TIMER("gateway.GatewayVerticle.sweep"),
        COMMAND_BATCH("shard.ShardLeader.enqueue", "shard.ShardLeader.append"),
        ROUTING("shard.EffectRouter."),
        LEADER_TIMER("shard.ShardLeader.onTimer", "shard.ShardLeader.sweep"),
        RECEIVED_MESSAGE("bus.NodeBus.deliver", "bus.NodeBus$Registration.lambda$runLater"),
        SENT_MESSAGE("bus.Outbox.flush"),
        /** Reached only through {@link #passEntry}. */
        ENTRY;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Methods methods;

        Site(String... methods) {
            this.methods = new Methods(methods);
        }
    }

    /** Finds methods on the stack. That happens at each reading of a clock, so it asks only the frames of their classes for a name. */
    private static final class Methods extends ClassValue<List<String>> {
        private static final StackWalker WALKER = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

        private final List<String> names;

        Methods(String... names) {
            this.names = List.of(names);
        }

        @Override
        protected List<String> computeValue(Class<?> type) {
            String prefix = type.getName().replace("io.rtmlocks.", "") + ".";
            return names.stream()
                    .filter(name -> name.startsWith(prefix))
                    .map(name -> name.substring(prefix.length()))
                    .toList();
        }

        boolean areOnStack() {
            return WALKER.walk(frames -> frames.anyMatch(frame -> {
                List<String> own = get(frame.getDeclaringClass());
                return !own.isEmpty() && own.stream().anyMatch(frame.getMethodName()::startsWith);
            }));
        }
    }

    private @Nullable Site armed;
    private BooleanSupplier isFailing = () -> false;

    /** @param newIsFailing is asked at each point of the site, until it has said yes once */
    public void arm(Site site, BooleanSupplier newIsFailing) {
        armed = site;
        isFailing = newIsFailing;
    }

    public void disarm() {
        armed = null;
    }

    public boolean isArmed() {
        return armed != null;
    }

    void pass() {
        if (armed != null && armed != Site.ENTRY && armed.methods.areOnStack()) {
            failIfDue();
        }
    }

    /** Whether a method is on the stack whose name begins like this, with its class. */
    public static boolean isIn(String method) {
        return new Methods(method).areOnStack();
    }

    /** Whether the innermost {@link FailureScope} on the stack is that of a replica, so that an exception stops the replica. */
    public static boolean isInScopeOfReplica() {
        return StackWalker.getInstance()
                .walk(frames -> frames.dropWhile(frame -> !isScope(frame))
                        .dropWhile(FailurePoints::isScope)
                        .limit(1)
                        .anyMatch(frame -> frame.getMethodName().equals("runOrHalt")));
    }

    private static boolean isScope(StackFrame frame) {
        return frame.getClassName().equals(FailureScope.class.getName());
    }

    /** Called between two commands of an entry. */
    public void passEntry() {
        if (armed == Site.ENTRY) {
            failIfDue();
        }
    }

    private void failIfDue() {
        if (isFailing.getAsBoolean()) {
            disarm();
            throw new InjectedFailure();
        }
    }
}
