// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import io.vertx.core.Future;
import io.vertx.core.eventbus.MessageProducer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements an interface of a library as far as a test needs it. Other methods throw. */
public final class Stub implements InvocationHandler {

    private final Map<String, Function<Object[], @Nullable Object>> answers = new HashMap<>();

    /** Defines the result of a method. */
    public Stub answer(String method, Function<Object[], @Nullable Object> value) {
        answers.put(method, value);
        return this;
    }

    /** Defines what a method does. It returns this stub if it returns anything. */
    public Stub run(String method, Consumer<Object[]> action) {
        return answer(method, arguments -> {
            action.accept(arguments);
            return this;
        });
    }

    /** What {@code EventBus.sender} returns. */
    public static MessageProducer<?> producer(Function<byte[], Future<Void>> write) {
        return new Stub()
                .answer("write", given -> write.apply((byte[]) given[0]))
                .as(MessageProducer.class);
    }

    /** @param others more interfaces that it implements */
    public <T> T as(Class<T> type, Class<?>... others) {
        Class<?>[] types = new Class<?>[others.length + 1];
        types[0] = type;
        System.arraycopy(others, 0, types, 1, others.length);
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), types, this));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) {
        Function<Object[], @Nullable Object> answer = answers.get(method.getName());
        if (answer != null) {
            Object value = answer.apply(arguments == null ? new Object[0] : arguments);
            return value != this ? value : method.getReturnType() == void.class ? null : proxy;
        }
        return switch (method.getName()) {
            case "hashCode" -> System.identityHashCode(proxy);
            case "equals" -> arguments != null && proxy == arguments[0];
            case "toString" -> "stub" + answers.keySet();
            default -> throw new UnsupportedOperationException("nobody said what it does: " + method);
        };
    }
}
