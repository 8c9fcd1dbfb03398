// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

/** The connection of a client to the service. */
public enum LinkState {
    /** Opens a connection. */
    CONNECTING,
    CONNECTED,
    /** The connection was lost or could not be made. The client connects again; requests wait for that. */
    DISCONNECTED,
    /** The service refused the login, or gave the session to another connection. The client has to be made anew. */
    FAILED,
    /** {@link LocksClient#close} was called. */
    CLOSED
}
