// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.gateway.api.Backend;
import io.rtmlocks.gateway.api.HttpApi;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.InjectedFailure;
import io.rtmlocks.sim.runtime.SimulatedCall;
import io.rtmlocks.sim.runtime.Stub;
import io.rtmlocks.telemetry.FailureScope;
import io.rtmlocks.telemetry.Failures;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A request to the HTTP API during which the node throws. */
class FailingCallTest {

    @Test
    void unexpectedFailure_isReportedAndLeavesTheOutcomeOpen() {
        Backend backend = new Stub()
                .answer("authenticate", given -> Future.failedFuture(new InjectedFailure()))
                .run("onResponse", given -> {})
                .as(Backend.class);
        Worker.Job job = new Worker.Job("j", "POST", "leases", Simulation.CHANNELS.get(0), new JsonObject(), false);
        List<Integer> statuses = new ArrayList<>();
        List<FailureScope> scopes = new ArrayList<>();
        SimulatedCall call = new SimulatedCall(job, "token", (status, body) -> statuses.add(status));

        Failures.observe(
                (scope, failure) -> scopes.add(scope),
                () -> new HttpApi(backend, new Random(0))
                        .onRequest(call.asRequest(), Buffer.buffer("{}"), "127.0.0.1"));

        assertThat(statuses).containsExactly(504);
        assertThat(scopes).containsExactly(FailureScope.CONNECTION);
    }
}
