// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

/** A part of a snapshot. A large part is encoded only when its bytes are needed, because most snapshots in memory are never sent. */
public interface SnapshotPart {

    byte[] bytes();
}
