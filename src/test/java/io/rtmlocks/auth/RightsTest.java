// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.cli.Commands;
import io.rtmlocks.lock.Requests;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.CallFields;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A token grants exactly the rights of its rules. */
class RightsTest {

    @Test
    void partForAShard_decidesItsChannelsAsAllRulesDo() {
        Rights all = Rights.of(List.of("a=get", "b=get", "c/l=acquire", "d*=get", "e\\*=get", "*/m=acquire"));
        ShardMap shards = new ShardMap(16);

        for (ChannelType type : ChannelType.values()) {
            for (String name : List.of("a", "b", "c", "d1", "e*", "e1")) {
                int shard = shards.shardOf(new ChannelKey(type, name));
                Rights part = all.forChannels(each -> shards.hasChannelNamed(shard, each));

                assertThat(part.bytes()).isLessThan(all.bytes());
                assertThat(Operation.values())
                        .allMatch(op -> Stream.of("l", "m")
                                .allMatch(lock -> part.allows(op, name, lock) == all.allows(op, name, lock)));
            }
        }
    }

    private static final Set<Operation> ALWAYS_ALLOWED = EnumSet.of(
            Operation.LOGIN,
            Operation.LOGOUT,
            Operation.RENEW_TOKEN,
            Operation.PING,
            Operation.HEARTBEAT,
            Operation.UNSUBSCRIBE);

    @ParameterizedTest
    @EnumSource
    void allRights_everyOperationIsAllowed(Operation operation) {
        assertThat(Rights.ALL.allows(operation, "room", "door")).isTrue();
    }

    @Test
    void helpOfTokenCreate_namesEveryRight() {
        StringWriter help = new StringWriter();
        Commands.run(help, new StringWriter(), "token", "create", "--help");
        String allow = help.toString().split("OPS is|can be\\s+repeated")[1].replaceAll("\\.\\s+(?=[a-z])", ".");

        assertThat(Arrays.stream(allow.split("[\\s,]+")).flatMap(word -> Right.ofTokenName(word).stream()))
                .contains(Right.values());
    }

    @Test
    void noRules_onlyUnrestrictedOperationsAreAllowed() {
        assertThat(allowedOperations(Rights.of(List.of()))).isEqualTo(ALWAYS_ALLOWED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hall", "hall=", "=4", "hall=0", "hall=-1", "hall=four", "hall=1000001", "hall/seat=4"})
    void limitThatIsNoNumberForAChannel_isRefused(String line) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Rights.ALL.atMost(List.of(line)))
                .withMessageStartingWith("\"" + line + "\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            room=remove,storage.write              | true
            room=remove room/*=storage.write       | true
            room=remove                            | false
            room=storage.write                     | false
            room/seat-*=remove room=storage.write  | false
            """)
    void removingAChannel_needsTwoRightsForAllOfIt(String rules, boolean isAllowed) {
        Request remove = new Request.RemoveChannel(new ChannelKey(ChannelType.MESSAGE, "room"), 0);

        assertThat(Rights.of(List.of(rules.split(" "))).allowsRequest(remove)).isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource({
        "subscribe, SUBSCRIBE",
        "get, GET_LOCK",
        "set, SET_LOCK",
        "acquire, ACQUIRE_LOCK CANCEL_ACQUIRE CHANGE_WAIT GET_TICKET ASK_FOR_LOCK",
        "release, RELEASE_LOCK COMMIT_LOCK",
        "revoke, REVOKE_LOCK ADMIT_WAITER MOVE_WAITER DROP_WAITER",
        "remove, REMOVE_LOCK REMOVE_CHANNEL",
        "storage.read, GET_METADATA",
        "storage.write, SET_METADATA UPDATE_METADATA REMOVE_METADATA"
    })
    void oneRight_onlyItsOperationsAreAllowed(String rightName, String operations) {
        Set<Operation> expected = Arrays.stream(operations.split(" "))
                .map(Operation::valueOf)
                .collect(Collectors.toCollection(() -> EnumSet.copyOf(ALWAYS_ALLOWED)));

        assertThat(allowedOperations(Rights.of(List.of("room=" + rightName)))).isEqualTo(expected);
    }

    /** A subscription with storage sends the storage, so it needs the right to read it. */
    @ParameterizedTest
    @CsvSource({"subscribe, false, true", "subscribe, true, false", "subscribe storage.read, true, true"})
    void subscribeWithStorage_requiresStorageRead(String rightNames, boolean withStorage, boolean expected) {
        Rights rights = Rights.of(List.of("room=" + rightNames.replace(' ', ',')));
        Request.Subscribe subscribe =
                new Request.Subscribe(new ChannelKey(ChannelType.MESSAGE, "room"), true, withStorage, false);

        assertThat(rights.allowsRequest(subscribe)).isEqualTo(expected);
    }

    @Test
    void refusal_namesAllRightsThatTheRequestNeeds() {
        Request.AcquireLock create = Requests.acquire(new ChannelKey(ChannelType.MESSAGE, "room"), "door", true, 0);

        assertThat(Rights.of(List.of("room=acquire")).allowsRequest(create)).isFalse();
        assertThat(Rights.refusalOf(create)).endsWith("or lock: acquire, create");
    }

    /** It takes the lock from its owner. */
    @ParameterizedTest
    @CsvSource({"acquire, false", "revoke, false", "acquire revoke, true"})
    void takeOver_requiresTheRightToRevoke(String rightNames, boolean expected) {
        Request.AcquireLock takeOver = Requests.acquireExisting(
                new ChannelKey(ChannelType.MESSAGE, "room"), "door", new Request.TakeOverTerms(0, ""));

        assertThat(Rights.of(List.of("room=" + rightNames.replace(' ', ','))).allowsRequest(takeOver))
                .isEqualTo(expected);
        assertThat(Rights.refusalOf(takeOver)).endsWith("or lock: acquire, revoke");
    }

    @Test
    void wildcardRight_everyOperationIsAllowed() {
        assertThat(allowedOperations(Rights.of(List.of("room=*")))).isEqualTo(EnumSet.allOf(Operation.class));
    }

    @ParameterizedTest
    @CsvSource({
        "room,           room,      door,  true",
        "room,           room2,     door,  false",
        "room,           Room,      door,  false",
        "room/*,         room,      door,  true",
        "room/door,      room,      door,  true",
        "room/door,      room,      doors, false",
        "room/door,      room,      '',    false",
        "room/d*r,       room,      door,  true",
        "room/d*r,       room,      dr,    true",
        "room/d*r,       room,      doors, false",
        "*,              anything,  door,  true",
        "*/door,         anything,  door,  true",
        "*/door,         anything,  gate,  false",
        "team-*,         team-,     door,  true",
        "team-*,         team-a,    door,  true",
        "team-*,         xteam-a,   door,  false",
        "*-a-*-b,        x-a-y-b,   door,  true",
        "*-a-*-b,        x-a-b,     door,  false",
        "**/**,          room,      door,  true",
        "a=b,            a=b,       door,  true",
        "a.b,            axb,       door,  false",
        "docs\\/2024,    docs/2024, door,  true",
        "docs\\/2024,    docs,      2024,  false",
        "docs\\/*/plan,  docs/2024, plan,  true",
        "a\\*b,          a*b,       door,  true",
        "a\\*b,          axb,       door,  false",
        "a*b,            a*b,       door,  true",
        "c\\\\d,          c\\d,       door,  true"
    })
    void pattern_coversMatchingNames(String pattern, String channel, String lock, boolean isCovered) {
        Rights rights = Rights.of(List.of(pattern + "=acquire"));

        assertThat(rights.allows(Operation.ACQUIRE_LOCK, channel, lock)).isEqualTo(isCovered);
    }

    @ParameterizedTest
    @CsvSource({"room, true", "room/*, true", "ro*/**, true", "room/door, false", "room/d*, false", "other, false"})
    void channelOperation_requiresRuleForAllLocks(String pattern, boolean isCovered) {
        Rights rights = Rights.of(List.of(pattern + "=*"));

        for (Operation operation :
                List.of(Operation.SUBSCRIBE, Operation.GET_LOCK, Operation.GET_METADATA, Operation.SET_METADATA)) {
            assertThat(rights.allows(operation, "room", "")).as(operation.op()).isEqualTo(isCovered);
            assertThat(rights.allows(operation, "room", "door"))
                    .as(operation.op())
                    .isEqualTo(isCovered);
        }
    }

    @Test
    void severalRules_areCombined() {
        Rights rights = Rights.of(List.of("room=subscribe,get", "room/mine-*=set,acquire,release"));

        assertThat(rights.allows(Operation.SUBSCRIBE, "room", "")).isTrue();
        assertThat(rights.allows(Operation.ACQUIRE_LOCK, "room", "mine-1")).isTrue();
        assertThat(rights.allows(Operation.ACQUIRE_LOCK, "room", "yours")).isFalse();
        assertThat(rights.allows(Operation.REVOKE_LOCK, "room", "mine-1")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "=",
                "room",
                "room=",
                "=acquire",
                "/door=acquire",
                "room/=acquire",
                "a/b/c=acquire",
                "room=fly",
                "room=acquire,",
                "room=,acquire",
                "room=Acquire",
                "room=acquire release",
                "room= acquire"
            })
    void invalidRule_isRejectedWithItsText(String rule) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Rights.of(List.of("ok=*", rule)))
                .withMessageContaining("\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"room=*", "docs\\/2024/a\\*b*=acquire,release", "c:\\\\temp=get"})
    void rule_isPrintedAsWritten(String rule) {
        assertThat(Rights.of(List.of(rule))).hasToString("[" + rule + "]");
    }

    @Test
    void manyWildcards_areMatchedInPolynomialTime() {
        Rights rights = Rights.of(List.of("*a".repeat(500) + "b=acquire"));

        assertThat(rights.allows(Operation.ACQUIRE_LOCK, "a".repeat(1_000), "door"))
                .isFalse();
    }

    private static Set<Operation> allowedOperations(Rights rights) {
        return Arrays.stream(Operation.values())
                .filter(operation -> rights.allows(operation, "room", "door"))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Operation.class)));
    }

    @Test
    void create_allowsAnAcquireToCreateItsLock_butNoSetLock() throws BadFrameException {
        Request acquire = CallFields.read("", List.of(), Map.of("channel", "room", "lockName", "door", "create", true))
                .toRequest(Operation.ACQUIRE_LOCK);
        Rights creator = Rights.of(List.of("room=create,acquire"));

        assertThat(List.of("room=create,acquire", "room/d*=create,acquire", "room=set,acquire", "room=*"))
                .allMatch(rule -> Rights.of(List.of(rule)).allowsRequest(acquire));
        assertThat(List.of("room=create", "room=acquire", "room/gate=create,acquire"))
                .noneMatch(rule -> Rights.of(List.of(rule)).allowsRequest(acquire));
        assertThat(creator.allows(Operation.SET_LOCK, "room", "door")).isFalse();
    }
}
