// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

/** What the settings are read for. They must always be consistent, but only a node needs them to be complete. */
public enum Purpose {
    /** A command that starts no node. It runs in an operator's shell, which usually lacks some of the node's settings. */
    COMMAND,
    /** A node for development, which needs the keys for login tokens if it checks them. */
    DEV,
    /** A node in production, which also needs a data folder, and a secret if it is in a cluster. */
    SERVE
}
