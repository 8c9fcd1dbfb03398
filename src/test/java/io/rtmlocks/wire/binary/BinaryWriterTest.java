// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Writers of one thread share memory, and must not notice. */
class BinaryWriterTest {

    @Test
    void nextWriterOfThread_doesNotChangeEarlierBytes() {
        byte[] first = new BinaryWriter().text("first").toBytes();
        byte[] second = new BinaryWriter().text("other").toBytes();

        assertThat(first).isEqualTo(new BinaryWriter().text("first").toBytes());
        assertThat(second).isEqualTo(new BinaryWriter().text("other").toBytes());
    }

    @Test
    void interleavedWriters_keepSeparateBytes() {
        new BinaryWriter().text("leaves memory for the next one").toBytes();
        BinaryWriter first = new BinaryWriter().number(1);
        BinaryWriter second = new BinaryWriter().number(2);
        first.number(3);
        second.number(4);

        assertThat(second.toBytes())
                .isEqualTo(new BinaryWriter().number(2).number(4).toBytes());
        assertThat(first.toBytes())
                .isEqualTo(new BinaryWriter().number(1).number(3).toBytes());
    }

    @Test
    void writerAfterToBytes_isEmpty() {
        BinaryWriter out = new BinaryWriter().text("before");
        out.toBytes();

        assertThat(out.size()).isZero();
        assertThat(out.text("after").toBytes())
                .isEqualTo(new BinaryWriter().text("after").toBytes());
    }
}
