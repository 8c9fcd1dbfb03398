// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import io.rtmlocks.telemetry.FailureScope;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Timer;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Adds to a {@link SimulatedVertx} what a node needs to run its own parts: deployments, timers as futures, and requests on the bus. */
public final class HostingVertx {

    private final SimulatedVertx platform;
    private final Map<String, Handler<Object>> repliers;
    private final Map<String, Deployable> deployments = new LinkedHashMap<>();
    private final Vertx vertx;
    private int lastDeployment;

    /** @param repliers the consumers of all nodes by address; requests reach them without delay */
    public HostingVertx(SimulatedVertx platform, Map<String, Handler<Object>> repliers) {
        this.platform = platform;
        this.repliers = repliers;
        EventBus eventBus = override(
                EventBus.class,
                platform.asVertx().eventBus(),
                Map.of("consumer", this::consumer, "request", this::request));
        this.vertx = override(
                Vertx.class,
                platform.asVertx(),
                Map.of(
                        "eventBus", none -> eventBus,
                        "timer", given -> timer(((TimeUnit) given[1]).toMillis((Long) given[0])),
                        "setPeriodic", this::setPeriodic,
                        "deployVerticle", this::deployInstances,
                        "undeploy", given -> undeploy((String) given[0])));
    }

    private static <T> T override(Class<T> type, Object target, Map<String, Function<Object[], Object>> answers) {
        InvocationHandler handler = (proxy, method, given) -> answers.containsKey(method.getName())
                ? answers.get(method.getName()).apply(given)
                : method.invoke(target, given);
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    public Vertx asVertx() {
        return vertx;
    }

    /** Stops all verticles. */
    public void close() {
        List.copyOf(deployments.keySet()).forEach(this::undeploy);
    }

    private Timer timer(long millis) {
        Promise<Void> fired = Promise.promise();
        platform.process().after(millis, fired::complete);
        // A future without a context would swallow what a periodic task throws.
        Function<Object[], Object> onSuccess = given -> fired.future()
                .onSuccess(v -> FailureScope.TASK.run(
                        () -> SimulatedVertx.handler(given).handle(v)));
        return override(Timer.class, fired.future(), Map.of("onSuccess", onSuccess));
    }

    /** Ignores an initial delay. */
    private long setPeriodic(Object[] given) {
        return platform.asVertx().setPeriodic((Long) given[given.length - 2], SimulatedVertx.handler(given)::handle);
    }

    /** Each instance becomes a deployment of its own. */
    private Future<String> deployInstances(Object[] given) {
        int instances = given.length > 1 ? ((DeploymentOptions) given[1]).getInstances() : 1;
        for (int i = 1; i < instances; i++) {
            deploy(given[0]);
        }
        return deploy(given[0]);
    }

    private Future<String> deploy(Object source) {
        Deployable verticle = (Deployable) (source instanceof Supplier<?> supplier ? supplier.get() : source);
        String id = String.valueOf(++lastDeployment);
        deployments.put(id, verticle);
        platform.deploy(verticle);
        return Future.succeededFuture(id);
    }

    private Future<?> undeploy(String id) {
        try {
            return deployments.remove(id).undeploy(vertx.getOrCreateContext());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private Object consumer(Object[] given) {
        String address = (String) given[0];
        Handler<Object> handler = SimulatedVertx.handler(given);
        repliers.put(address, message -> platform.process().after(0, () -> handler.handle(message)));
        return platform.asVertx().eventBus().consumer(address, handler::handle);
    }

    private Future<Object> request(Object[] given) {
        Promise<Object> reply = Promise.promise();
        platform.process().after(((DeliveryOptions) given[2]).getSendTimeout(), () -> reply.tryFail("timed out"));
        repliers.get((String) given[0]).handle(message(given[1], reply));
        return reply.future();
    }

    private static Object message(Object body, Promise<Object> reply) {
        JsonObject received = new JsonObject(((JsonObject) body).encode());
        return new Stub()
                .answer("body", none -> received)
                .run("reply", given -> reply.tryComplete(message(given[0], Promise.promise())))
                .as(Message.class);
    }
}
