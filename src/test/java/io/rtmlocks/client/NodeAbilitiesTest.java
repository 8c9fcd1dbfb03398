// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Requests for rooms never take effect without one of their fields. */
class NodeAbilitiesTest {
    private final ScriptedNode node = new ScriptedNode();

    @Test
    void nodeOfAnEarlierRelease_getsNothingThatItWouldIgnore() {
        LocksClient client = node.loggedIn();

        List<CompletableFuture<?>> calls = List.of(
                client.request("setLock", Map.of("channel", "c", "lockName", "l", "moderated", true)),
                client.request("getLock", Map.of("channel", "c", "only", "l", "whole", true)),
                client.admitWaiterAsync("c", "l", "bob"),
                client.removeChannelAsync("c"));

        node.expectNothing();
        calls.forEach(call -> assertThatThrownBy(() -> call.getNow(null)).hasMessageContaining("upgrade all nodes"));
    }

    @Test
    void misspeltField_isRefusedIfTheRequestWouldDoMoreWithoutIt() {
        node.abilities.put("guardsRemovals", true);
        LocksClient client = node.loggedIn();

        List<CompletableFuture<?>> calls = List.of(
                client.request("setLock", Map.of("channel", "c", "lockName", "l", "isModerated", true)),
                client.request("dropWaiter", Map.of("channel", "c", "lockName", "l", "all", true, "user", "bob")),
                client.request("removeChannel", Map.of("channel", "c", "lockName", "l")));

        node.expectNothing();
        assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
    }
}
