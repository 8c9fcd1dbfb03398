// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

/** A message about the cluster's membership. Its bytes are opaque to the bus. */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record MemberMessage(byte[] bytes) implements NodeMessage {}
