// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

/** Lets an unexpected failure of a connection's listener end that connection, and nothing else. */
record ScopedListener(ClientSocket.Listener listener, ClientSocket socket) implements ClientSocket.Listener {

    @Override
    public void onText(String text) {
        socket.runOrClose(() -> listener.onText(text));
    }

    @Override
    public void onHeartbeatDue() {
        socket.runOrClose(listener::onHeartbeatDue);
    }

    @Override
    public void onExtraHeartbeatDue() {
        socket.runOrClose(listener::onExtraHeartbeatDue);
    }

    @Override
    public void onIdle() {
        socket.runOrClose(listener::onIdle);
    }

    @Override
    public void onActiveAgain() {
        socket.runOrClose(listener::onActiveAgain);
    }

    @Override
    public void onWritable() {
        socket.runOrClose(listener::onWritable);
    }

    @Override
    public void onClosed(ClientSocket.Closure closure) {
        socket.runOrClose(() -> listener.onClosed(closure));
    }
}
