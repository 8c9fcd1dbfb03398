// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import io.rtmlocks.lock.model.Described;
import java.net.HttpURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * The response to a successful request.
 *
 * @param body null for none
 * @param createdId the id of the created resource, which ends the {@code Location} header; null if nothing was created
 */
record Response(
        int status, @Nullable Described body, @Nullable String createdId) {

    static final Response NO_CONTENT = new Response(HttpURLConnection.HTTP_NO_CONTENT, null, null);

    static Response of(Described body) {
        return new Response(HttpURLConnection.HTTP_OK, body, null);
    }

    static Response created(String id, Described body) {
        return new Response(HttpURLConnection.HTTP_CREATED, body, id);
    }
}
