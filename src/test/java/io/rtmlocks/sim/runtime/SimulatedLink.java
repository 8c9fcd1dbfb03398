// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.ClientLink;
import io.vertx.core.Future;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects a test client to simulated nodes. */
public final class SimulatedLink implements ClientLink, SimulatedConnection.ClientHandler {

    /** Lets virtual time pass while the client waits. */
    public interface Clock {

        /** For a client that acts within a task of the simulation, and so cannot wait. */
        Clock STANDING = (condition, stepMillis, timeoutMillis) -> condition.getAsBoolean();

        /** @return whether the condition held in time */
        boolean runUntil(BooleanSupplier condition, long stepMillis, long timeoutMillis);
    }

    private final Clock clock;
    private final SimulatedConnection connection;
    private Consumer<String> textHandler = text -> {};
    private Runnable closeHandler = () -> {};
    private int closeCode = NO_CODE;
    private BiConsumer<String, Runnable> line = (text, arrival) -> arrival.run();
    private double lineBusyUntilMillis;

    public SimulatedLink(Clock clock, Function<SimulatedLink, SimulatedConnection> connector) {
        this.clock = clock;
        this.connection = connector.apply(this);
    }

    /** Puts a slow line before the client. Its buffer has no limit, so the node's socket is always writable. */
    public void limitRate(VirtualScheduler scheduler, int bytesPerMilli) {
        line = (text, arrival) -> {
            lineBusyUntilMillis = Math.max(lineBusyUntilMillis, (double) scheduler.nowMillis())
                    + (double) text.length() / bytesPerMilli;
            scheduler.after((long) lineBusyUntilMillis - scheduler.nowMillis(), arrival);
        };
    }

    /** Puts a long, fast line before the client. It adds the whole round trip to the frames that the client receives. */
    public void delay(VirtualScheduler scheduler, int roundTripMillis) {
        line = (text, arrival) -> scheduler.after(roundTripMillis, arrival);
    }

    @Override
    public void open(Consumer<String> onText, Runnable onClosed) {
        textHandler = onText;
        closeHandler = onClosed;
    }

    @Override
    public void send(String text) {
        connection.send(text);
    }

    @Override
    public void pause() {
        connection.setReading(false);
    }

    @Override
    public void resume() {
        connection.setReading(true);
    }

    @Override
    public Future<Void> close(int code) {
        connection.close(code);
        clock.runUntil(() -> false, SimulatedConnection.DELAY_MILLIS_MAX, SimulatedConnection.DELAY_MILLIS_MAX);
        onClose(code);
        return Future.succeededFuture();
    }

    @Override
    public void disconnect() {
        connection.disconnect();
    }

    @Override
    public int closeCode() {
        return closeCode;
    }

    @Override
    public @Nullable String closeReason() {
        return null;
    }

    @Override
    public void await(String what, BooleanSupplier condition) {
        assertThat(clock.runUntil(condition, POLL_INTERVAL_MILLIS, TIMEOUT_MILLIS))
                .as(what)
                .isTrue();
    }

    @Override
    public boolean awaitArrival(Object monitor, BooleanSupplier condition) {
        return clock.runUntil(condition, 1, TIMEOUT_MILLIS);
    }

    @Override
    public void onFrameSent(String text) {}

    @Override
    public void onText(String text) {
        line.accept(text, () -> textHandler.accept(text));
    }

    @Override
    public void onClose(int code) {
        closeCode = code;
        line.accept("", closeHandler);
    }
}
