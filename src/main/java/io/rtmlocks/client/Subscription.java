// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

/** A subscription to the events of a channel. Its listener receives events until the subscription is closed. */
public interface Subscription extends AutoCloseable {
    @Override
    void close();
}
