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
        "192.0.2.1, all:5701, 3",
        "192.0.2.3, all:5701, 3",
        "all, all:5701, 3",
        "192.0.2.9, all:5701, 0",
        "192.0.2.1, one:5701, 1",
        "192.0.2.1, one:5702, 0",
        "192.0.2.1, unknown:5701, 0",
        "127.0.0.1, localhost:5701, 1",
        "127.0.0.2, loopbacks:5701, 2",
        "one, 'one:5701,unknown:5701', 2",
        "192.0.2.1, dual:5701, 2",
        "nat, nat:5701, 1",
        "zone, 'zone:5701,all:5701', 2",
        "one, 'all:5701,zone:5701', 5",
        "one, 'one:5701,zone:5701', 2"
    })
    void node_beginsAloneOnlyIfItListsNoOtherMachine(String host, String members, int size) {
        assertThat(of(host, members).beginSize()).isEqualTo(size);
    }

    @ParameterizedTest
    @CsvSource({
        "all:5701, 192.0.2.1, true",
        "all:5701, 192.0.2.1 192.0.2.2, false",
        "all:5701, all, true",
        "'all:5701,zone:5701', 192.0.2.1 192.0.2.2, true",
        "'all:5701,192.0.2.4:5701,192.0.2.5:5701', 192.0.2.1 192.0.2.2, false",
        "'all:5701,zone:5701', 192.0.2.1 192.0.2.2 192.0.2.4, false",
        "'192.0.2.1:5701,192.0.2.2:5701,192.0.2.3:5701', 192.0.2.1, false",
        "'nat:5701,zone:5701', nat, false",
        "dual:5701, 192.0.2.1, true",
        "dual:5701, 192.0.2.1 192.0.2.2, false",
        "dual:5701, 2001:db8::1 2001:db8::2, false",
        "twice:5701, first, true",
        "twice:5701, first second, false",
        "twice:5701, first 192.0.2.2, false",
        "twice:5701, 192.0.2.1 192.0.2.2, false"
    })
    void newNodes_waitOnlyIfTheyHaveAtMostHalfOfTheAddressesOfASharedName(String members, String hosts, boolean waits) {
        names.put("first", "192.0.2.1 198.51.100.1");
        names.put("second", "192.0.2.2 198.51.100.2");
        names.put("interfaces of 192.0.2.1", names.get("first"));
        names.put("twice", names.get("first") + " " + names.get("second"));

        List<NodeAddresses> nodes = Stream.of(hosts.split(" "))
                .map(host -> of(host, members).toReport())
                .toList();

        assertThat(NodeAddresses.blocking(nodes).isEmpty()).isNotEqualTo(waits);
    }

    @Test
    void watchedName_followsTheNameServer_butOutlastsItsFailure() {
        AtomicLong clock = new AtomicLong();
        AddressWatch watch = new AddressWatch(of("192.0.2.1", "all:5701"), Runnable::run, clock::get);

        names.put("all", "");
        clock.addAndGet(AddressWatch.REFRESH_MILLIS);
        assertThat(watch.latest().shared()).hasSize(3);

        names.put("all", "192.0.2.1 192.0.2.2");
        assertThat(watch.latest().shared()).hasSize(3);
        clock.addAndGet(AddressWatch.REFRESH_MILLIS);
        assertThat(watch.latest().shared()).containsExactly("192.0.2.1:5701", "192.0.2.2:5701");
    }

    @Test
    void watchedNameShrinksToTheOwnAddress_itIsNoLongerShared() {
        AtomicLong clock = new AtomicLong();
        AddressWatch watch = new AddressWatch(of("192.0.2.1", "all:5701,unknown:5701"), Runnable::run, clock::get);
        assertThat(watch.latest().shared()).hasSize(3);

        names.put("all", "192.0.2.1");
        clock.addAndGet(AddressWatch.REFRESH_MILLIS);

        assertThat(watch.latest().shared()).isEmpty();
    }

    @Test
    void nameThatCanGrow_isToldFromAFixedAddress() {
        assertThat(of("192.0.2.1", "one:5701").hasOpenName()).isTrue();
        assertThat(of("192.0.2.1", "192.0.2.1:5701").hasOpenName()).isFalse();
        assertThat(of("127.0.0.1", "localhost:5701").hasOpenName()).isFalse();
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
