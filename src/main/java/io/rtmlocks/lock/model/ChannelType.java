// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/** The two types of channel. Channels with the same name but different types are different channels (protocol/README.md#frames). */
public enum ChannelType {
    MESSAGE,
    STREAM
}
