// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

/** The state of a client's connection to the service. */
public enum LinkState {
    /** The client is opening a connection. */
    CONNECTING,
    CONNECTED,
    /** The connection was lost or could not be established. The client reconnects automatically, and requests wait until it has. */
    DISCONNECTED,
    /** The service refused the login, or another connection took over the session. Create a new client to continue. */
    FAILED,
    /** {@link LocksClient#close} was called. */
    CLOSED
}
