// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.ops;

/**
 * Whether the node is ready to serve clients.
 *
 * @param reason why it is not ready, or what it lacks although it is, for the user; empty for nothing
 */
public record Readiness(boolean isReady, String reason) {
    public static final Readiness READY = new Readiness(true, "");

    public static Readiness notReady(String reason) {
        return new Readiness(false, reason);
    }
}
