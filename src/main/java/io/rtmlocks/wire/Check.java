// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

/** One step in the validation of a request. Checks are plain data, so the JavaScript test service can be generated from them. */
sealed interface Check permits Field, Conditional, Check.Refusal {

    /** Refuses the request. It is only useful inside a {@link Conditional}. */
    record Refusal(String reason) implements Check {}
}
