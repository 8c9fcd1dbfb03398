// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.config.Config;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A name in {@code cluster.members} stands for all its addresses. No name is looked up, and no connection is made. */
class MemberAddressesTest {
    private static final Map<String, String> NAMES = Map.of(
            "all",
            "192.0.2.1 192.0.2.2 192.0.2.3",
            "dual",
            "192.0.2.1 192.0.2.2 2001:db8::1 2001:db8::2",
            "one",
            "192.0.2.1",
            "localhost",
            "127.0.0.1 ::1",
            "loopbacks",
            "127.0.0.1 127.0.0.2",
            "debian",
            "127.0.1.1",
            "unknown",
            "",
            "nat",
            "192.0.2.1 2001:db8::1",
            "zone",
            "192.0.2.4 192.0.2.5");

    private final Map<String, String> names = new HashMap<>(NAMES);

    private MemberAddresses of(String host, String members) {
        Config config =
                Config.of(Map.of("cluster.host", host, "cluster.members", members, "cluster.secret", "s".repeat(32)));
        return new MemberAddresses(
                config.cluster(),
                this::resolve,
                () -> resolve("127.0.0.1 ::1 " + names.getOrDefault("interfaces of " + host, "")));
    }

    private List<InetAddress> resolve(String name) {
        return Stream.of(names.getOrDefault(name, name).split(" "))
                .filter(each -> !each.isEmpty())
                .map(each -> assertDoesNotThrow(() -> InetAddress.getByName(each)))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "all:5701, 192.0.2.1, 192.0.2.2:5701 192.0.2.3:5701",
        "all:5701, 192.0.2.1 192.0.2.2 192.0.2.3, ''",
        "all:5701, all, 192.0.2.2:5701 192.0.2.3:5701",
        "one:5702, 192.0.2.1, 192.0.2.1:5702",
        "'one:5701,unknown:5701', one, unknown:5701",
        "localhost:5701, 127.0.0.1, ''",
        "loopbacks:5701, 127.0.0.2, ''",
        "nat:5701, nat, ''",
        "'nat:5701,zone:5701', nat 192.0.2.4, 192.0.2.5:5701",
        "dual:5701, 192.0.2.1, 192.0.2.2:5701",
        "dual:5701, 192.0.2.1 192.0.2.2, ''",
        "dual:5701, 2001:db8::1 2001:db8::2, ''",
        "own-name:5701, 192.0.2.1, ''",
        "twice:5701, 192.0.2.1, 192.0.2.2:5701 198.51.100.2:5701",
        "twice:5701, 192.0.2.1 192.0.2.2, ''"
    })
    void eachMachineBehindTheMembers_answersUnderOneOfItsAddresses(String members, String hosts, String missing) {
        names.put("interfaces of 192.0.2.1", "192.0.2.1 198.51.100.1");
        names.put("interfaces of 192.0.2.2", "192.0.2.2 198.51.100.2");
        names.put("twice", "192.0.2.1 198.51.100.1 192.0.2.2 198.51.100.2");
        names.put("own-name", "127.0.1.1 192.0.2.1");
        List<NodeAddresses> nodes = Stream.of(hosts.split(" "))
                .map(host -> of(host, members).toReport())
                .toList();

        List<String> answering =
                nodes.stream().flatMap(node -> node.own().stream()).toList();

        assertThat(String.join(" ", nodes.get(0).notAmong(answering))).isEqualTo(missing);
    }

    @Test
    void watchedName_followsTheNameServer_andCountsAsMissingWhileThatFails() {
        AtomicLong clock = new AtomicLong();
        AddressWatch watch = new AddressWatch(of("192.0.2.1", "all:5701"), Runnable::run, clock::get);

        names.put("all", "");
        clock.addAndGet(AddressWatch.REFRESH_MILLIS);
        assertThat(watch.latest().notAmong(List.of())).containsExactly("all:5701");

        names.put("all", "192.0.2.1 192.0.2.2");
        assertThat(watch.latest().notAmong(List.of())).containsExactly("all:5701");
        clock.addAndGet(AddressWatch.REFRESH_MILLIS);
        assertThat(watch.latest().listed()).containsExactly("192.0.2.1:5701", "192.0.2.2:5701");
    }

    @Test
    void nameWithSeveralAddresses_allOthersAreTried() {
        assertThat(of("one", "all:5701,unknown:5701").toTry())
                .containsExactly("192.0.2.2:5701", "192.0.2.3:5701", "unknown:5701");
    }

    @Test
    void loopbackAddress_isAProblemOnlyAmongSeveralMachines() {
        assertThat(of("debian", "debian:5701,one:5701").loopbackProblem())
                .contains("cluster.host is debian", "127.0.1.1");
        assertThat(of("127.0.0.1", "all:5701").loopbackProblem()).contains("127.0.0.1");
        assertThat(of("localhost", "localhost:5701,localhost:5702").loopbackProblem())
                .isEmpty();
        assertThat(of("one", "all:5701").loopbackProblem()).isEmpty();
    }
}
