// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/** A reply with its time. A retried request gets the first reply with its first time. */
public record StampedReply(long utcMillis, Reply reply) {}
