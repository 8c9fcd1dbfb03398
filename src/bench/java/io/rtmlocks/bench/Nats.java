// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.harness.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.net.NetClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/** Debian's NATS over WebSocket: a pure push server, which keeps no state and writes nothing to disk. */
record Nats(String name, int size) implements Program {

    private static final String SERVER = "/usr/sbin/nats-server";

    /** Passes the configuration without a file, and turns a line of the log into the one that {@link Servers} waits for. */
    private static final String LAUNCHER = "exec $0 -c <(echo \"$1\") 2> >(sed -un \"s|.*Server is ready|ready $2|p\")";

    @Override
    public List<Command> commands() throws IOException {
        if (!Files.isExecutable(Path.of(SERVER))) {
            throw new PeerDriver.NotPresentException("install the package nats-server");
        }
        List<Integer> clusterPorts = FreePorts.some(size);
        String routes =
                clusterPorts.stream().map(port -> "nats://127.0.0.1:" + port).collect(Collectors.joining(","));
        return clusterPorts.stream()
                .map(port -> command(
                        size == 1
                                ? ""
                                : "cluster { name: c, listen: '127.0.0.1:" + port + "', routes: [" + routes + "] }"))
                .toList();
    }

    private static Command command(String cluster) {
        String address = "127.0.0.1:" + FreePorts.one();
        String configuration =
                "listen: '127.0.0.1:-1'\nwebsocket { listen: '" + address + "', no_tls: true }\n" + cluster;
        return new Command(List.of("bash", "-c", LAUNCHER, SERVER, configuration, "ws://" + address), Map.of());
    }

    @Override
    public Future<PushClient> connect(NetClient net, Endpoint endpoint, String user, FirstFailure failure) {
        Client client = new Client();
        return LoadSocket.connect(
                        net, endpoint, client::onText, reason -> failure.accept(new IllegalStateException(reason)))
                .compose(socket -> {
                    client.socket = socket;
                    return client.call("CONNECT {\"verbose\":false}").map(client);
                });
    }

    private static final class Client implements PushClient {

        /** Occurs once in each message, and nowhere else. */
        private static final char MARK = '#';

        /** About as long as a lock event. */
        private static final String MESSAGE = MARK + "x".repeat(200);

        private LoadSocket socket;
        private Promise<Void> pong = Promise.promise();
        private IntConsumer onEvents = count -> {};

        private Future<Void> call(String line) {
            pong = Promise.promise();
            socket.send(line + "\r\nPING\r\n");
            return pong.future();
        }

        private void onText(String text) {
            int count = 0;
            for (int at = text.indexOf(MARK); at >= 0; at = text.indexOf(MARK, at + 1)) {
                count++;
            }
            onEvents.accept(count);
            if (text.contains("PING\r")) {
                socket.send("PONG\r\n");
            }
            if (text.contains("PONG\r")) {
                pong.tryComplete();
            }
        }

        @Override
        public Future<?> create(String room) {
            return Future.succeededFuture();
        }

        @Override
        public Future<?> subscribe(String room) {
            return call("SUB " + room + " " + room);
        }

        @Override
        public void change(String room) {
            socket.send("PUB " + room + " " + MESSAGE.length() + "\r\n" + MESSAGE + "\r\n");
        }

        @Override
        public void onEvents(IntConsumer handler) {
            onEvents = handler;
        }

        @Override
        public void close() {
            socket.close();
        }
    }
}
