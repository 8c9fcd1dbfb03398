// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Sends HTTP requests to the port for clients of any node of a real or simulated cluster. */
public interface HttpRequests {

    /** @param target the path and the query */
    record Request(String method, String target, Map<String, String> headers, String body) {}

    record Response(int status, String body) {}

    /** Cancelling the future closes the connection. */
    CompletableFuture<Response> start(Request request);

    default Response call(Request request) {
        return start(request).join();
    }
}
