// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/** The {@code data} of storage writes. */
public final class MetadataItems {

    private MetadataItems() {}

    /** @param keysAndValues in turn */
    public static JsonArray of(String... keysAndValues) {
        JsonArray data = new JsonArray();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            data.add(new JsonObject().put("key", keysAndValues[i]).put("value", keysAndValues[i + 1]));
        }
        return data;
    }

    /** One item that is written only at this revision. */
    public static JsonArray item(String key, String value, long revision) {
        JsonArray data = of(key, value);
        data.getJsonObject(0).put("revision", revision);
        return data;
    }
}
