// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.rtmlocks.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Connections under the default limits, in virtual time, behind a decoder that takes a microsecond for each byte. */
class ReadThrottleTest {

    private static final String ADDRESS = "192.0.2.1";
    private static final int ACCEPT_MICROS = 400;
    private static final int READ_BYTES = 4_096;

    private long nowMicros;
    private final Allowances allowances = new Allowances(Config.of(Map.of()).limits(), () -> nowMicros / 1_000);
    private final TimeShare address = allowances.ofTraffic(ADDRESS);
    private final List<Connection> connections = new ArrayList<>();

    private final class Connection extends ChannelInboundHandlerAdapter {
        private final ReadThrottle throttle = new ReadThrottle(() -> address, ACCEPT_MICROS, () -> nowMicros * 1_000);
        private final EmbeddedChannel channel = new EmbeddedChannel(throttle, this);
        private final List<Integer> decoded = new ArrayList<>();

        Connection() {
            channel.freezeTime();
            connections.add(this);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            decoded.add(bytes.readableBytes());
            nowMicros += bytes.readableBytes();
            bytes.release();
        }

        ByteBuf send(int count) {
            ByteBuf bytes = Unpooled.wrappedBuffer(new byte[count]);
            channel.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
            return bytes;
        }

        void sendWhileRead() {
            while (throttle.waitingBytes() == 0) {
                send(READ_BYTES);
            }
        }

        long decodedMicros() {
            return decoded.stream().mapToLong(bytes -> bytes).sum();
        }
    }

    private void pass(int millis) {
        nowMicros += millis * 1_000L;
        for (Connection each : connections) {
            each.channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
            each.channel.runPendingTasks();
        }
    }

    @Test
    void flood_getsATwentiethOfTheTime_howeverManyConnectionsItHas() {
        List<Connection> flood = Stream.generate(Connection::new).limit(200).toList();

        while (nowMicros < 60_000_000) {
            flood.forEach(Connection::sendWhileRead);
            pass(25);
        }

        assertThat(flood.stream().mapToLong(Connection::decodedMicros).sum()).isBetween(2_800_000L, 3_200_000L);
    }

    @Test
    void clientAtTheAddressOfAFlood_logsInAtOnce_andThenHasTheShareOfItsUser() {
        new Connection().sendWhileRead();
        address.charge(400_000);
        Connection alice = new Connection();

        alice.send(600);
        alice.send(1_000);
        alice.throttle.onLoggedIn(allowances.timeOfUser("alice"));
        alice.send(READ_BYTES);

        assertThat(alice.decoded).containsExactly(600, 1_000, READ_BYTES);
    }

    @Test
    void userWhoFloods_stillAnswersHeartbeatsInAnotherTab() {
        List<Connection> tabs = List.of(new Connection(), new Connection());
        tabs.forEach(tab -> tab.throttle.onLoggedIn(allowances.timeOfUser("mallory")));

        for (int beat = 1; beat <= 200; beat++) {
            tabs.get(0).sendWhileRead();
            tabs.get(1).send(40);
            assertThat(tabs.get(1).decoded).hasSize(beat);
            pass(1_000);
        }

        assertThat(address.waitMillis()).isZero();
    }

    @Test
    void logins_costTheirAddressNothing() {
        for (int user = 0; user < 2_000; user++) {
            assertThat(address.admitConnection(ACCEPT_MICROS)).isTrue();
            Connection connection = new Connection();
            connection.send(1_000);
            connection.throttle.onLoggedIn(allowances.timeOfUser("user-" + user));
        }

        assertThat(address.hasRecovered()).isTrue();
    }

    @Test
    void addressThatNeverLogsIn_getsOnlyAFewConnections() {
        long admitted = 0;
        for (int attempt = 0; attempt < 60_000; attempt++) {
            nowMicros += 1_000;
            admitted += address.admitConnection(ACCEPT_MICROS) ? 1 : 0;
        }

        assertThat(admitted).isBetween(60 * 20L, 60 * 160L);
        assertThat(allowances.ofTraffic("192.0.2.2").admitConnection(ACCEPT_MICROS))
                .isTrue();
    }

    @Test
    void waitingBytes_areDecodedInOrder() {
        address.charge(110_000);
        Connection connection = new Connection();

        connection.send(READ_BYTES);
        connection.send(10);
        assertThat(connection.decoded).isEmpty();
        pass(1_000);

        assertThat(connection.decoded).containsExactly(READ_BYTES, 10);
        assertThat(connection.throttle.waitingBytes()).isZero();
    }

    @Test
    void backlogOfAClientThatHasHungUp_isDropped() {
        address.charge(200_000);
        Connection connection = new Connection();

        List<ByteBuf> sent =
                Stream.generate(() -> connection.send(READ_BYTES)).limit(10).toList();

        assertThat(connection.channel.isOpen()).isFalse();
        assertThat(connection.decoded).isEmpty();
        assertThat(sent).allMatch(bytes -> bytes.refCnt() == 0);
    }
}
