// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.rtmlocks.telemetry.FailureScope;

/** Lets an unexpected failure of a connection's listener end that connection, and nothing else. */
record ScopedListener(ClientSocket.Listener listener, ClientSocket socket) implements ClientSocket.Listener {

    private void run(Runnable step) {
        FailureScope.CONNECTION.run(step, failure -> socket.closeAfterFailure());
    }

    @Override
    public void onText(String text) {
        run(() -> listener.onText(text));
    }

    @Override
    public void onHeartbeatDue() {
        run(listener::onHeartbeatDue);
    }

    @Override
    public void onIdle() {
        run(listener::onIdle);
    }

    @Override
    public void onActiveAgain() {
        run(listener::onActiveAgain);
    }

    @Override
    public void onWritable() {
        run(listener::onWritable);
    }

    @Override
    public void onClosed(ClientSocket.Closure closure) {
        run(() -> listener.onClosed(closure));
    }
}
