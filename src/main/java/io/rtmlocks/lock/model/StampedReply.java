// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/** A reply with its timestamp. A retried request gets the original reply with the original timestamp. */
public record StampedReply(long utcMillis, Reply reply) {}
