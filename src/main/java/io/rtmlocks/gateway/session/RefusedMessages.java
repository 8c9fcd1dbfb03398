// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

/** The messages of one stream that its shard has refused. The requests sent in that stream share this object. */
public final class RefusedMessages {

    private long first = Long.MAX_VALUE;

    /** A shard that refuses a message also refuses all later ones of the stream. */
    public void addFrom(long messageNumber) {
        first = Math.min(first, messageNumber);
    }

    boolean contains(long messageNumber) {
        return messageNumber >= first;
    }
}
