// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import java.util.List;

/**
 * A snapshot in the form in which it is stored and sent. Immutable.
 *
 * @param lastIndex the log index of the last command that the snapshot includes
 * @param bytes the approximate size of all parts
 */
public record EncodedSnapshot(List<SnapshotPart> parts, long lastIndex, long bytes) {}
