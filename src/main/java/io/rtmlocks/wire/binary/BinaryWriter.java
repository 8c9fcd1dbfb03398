// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import io.rtmlocks.lock.version.FormatVersion;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes values for a {@link BinaryReader}. Small numbers take few bytes. A collection begins with its size.
 *
 * <p>Strings are written without loss, even if they contain unpaired surrogates, because all replicas must end up with equal strings.
 */
public final class BinaryWriter {

    private static final int INITIAL_BYTES = 256;
    static final int VARINT_BITS = 7;
    static final int VARINT_MASK = 0x7f;
    static final int CONTINUATION_BIT = 0x80;
    private static final char LATIN1_MAX = 0xff;

    private static final int REUSED_BYTES_MAX = 256 * 1024;
    private static final byte[] EMPTY = {};

    /** Each thread's next writer reuses the buffer of the previous one, because most writers write only a few bytes. */
    private static final ThreadLocal<byte[]> REUSED_BUFFER = ThreadLocal.withInitial(() -> EMPTY);

    private byte[] bytes = REUSED_BUFFER.get();
    private int size;
    private int version;
    private boolean isLossy;

    public BinaryWriter() {
        this(FormatVersion.CURRENT);
    }

    /** @param version the {@link FormatVersion} that the reader knows */
    public BinaryWriter(int version) {
        this.version = version;
        REUSED_BUFFER.set(EMPTY);
    }

    /** Writes one value. */
    public interface Encoder<T> {
        void encode(BinaryWriter out, T value);

        /** Whether a reader of this version knows the type of the value. */
        default boolean isKnown(T value, int version) {
            return true;
        }
    }

    int version() {
        return version;
    }

    /** Sets the version of the following values. */
    public void setVersion(int newVersion) {
        version = newVersion;
    }

    /** Whether any value needed a newer version than the reader's. Such a value was either left out, or cannot be decoded by the reader. */
    boolean isLossy() {
        return isLossy;
    }

    /** Records that the value being written needs a reader of at least this version. */
    void requireVersion(int since) {
        isLossy |= since > version;
    }

    /** Discards everything that was written after the writer had this size. */
    public void truncate(int formerSize) {
        size = formerSize;
    }

    private void put(int value) {
        ensureCapacity(1);
        bytes[size++] = (byte) value;
    }

    private void ensureCapacity(int extraBytes) {
        if (extraBytes > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.max(INITIAL_BYTES, size * 2), Math.addExact(size, extraBytes)));
        }
    }

    public BinaryWriter flag(boolean value) {
        put(value ? 1 : 0);
        return this;
    }

    /** Writes a number with variable length; numbers near zero are short. */
    public BinaryWriter number(long value) {
        long rest = (value << 1) ^ (value >> (Long.SIZE - 1));
        while ((rest & ~VARINT_MASK) != 0) {
            put((int) (rest & VARINT_MASK) | CONTINUATION_BIT);
            rest >>>= VARINT_BITS;
        }
        put((int) rest);
        return this;
    }

    /** Writes an {@code int} in the same form as {@link #number}. {@link ComponentCodec} calls this method through reflection. */
    public BinaryWriter integer(int value) {
        return number(value);
    }

    /** Writes the ordinal, so the constants of an enum must keep their order. */
    @SuppressWarnings("EnumOrdinal")
    public BinaryWriter enumConstant(Enum<?> value) {
        return number(value.ordinal());
    }

    /**
     * Writes the length, then one byte per char if the text is Latin-1. Any other text starts with the bitwise complement of its length,
     * and each char is written as a number.
     */
    public BinaryWriter text(String value) {
        int start = size;
        int length = value.length();
        number(length);
        ensureCapacity(length);
        for (int i = 0; i < length; i++) {
            char c = value.charAt(i);
            if (c > LATIN1_MAX) {
                size = start;
                return utf16Text(value);
            }
            bytes[size + i] = (byte) c;
        }
        size += length;
        return this;
    }

    private BinaryWriter utf16Text(String value) {
        number(~value.length());
        for (int i = 0; i < value.length(); i++) {
            number(value.charAt(i));
        }
        return this;
    }

    public BinaryWriter bytes(byte[] value) {
        number(value.length);
        ensureCapacity(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    public <T> BinaryWriter value(T value, Encoder<? super T> encoder) {
        encoder.encode(this, value);
        return this;
    }

    public <T> BinaryWriter optional(@Nullable T value, Encoder<? super T> encoder) {
        flag(value != null);
        if (value != null) {
            encoder.encode(this, value);
        }
        return this;
    }

    /** Writes the number of values, and then each value. Values whose type is newer than the reader's format version are left out. */
    public <T> BinaryWriter list(Collection<? extends T> values, Encoder<? super T> encoder) {
        Collection<? extends T> known = version < FormatVersion.CURRENT ? known(values, encoder) : values;
        number(known.size());
        for (T value : known) {
            encoder.encode(this, value);
        }
        return this;
    }

    private <T> Collection<? extends T> known(Collection<? extends T> values, Encoder<? super T> encoder) {
        List<? extends T> known =
                values.stream().filter(value -> encoder.isKnown(value, version)).toList();
        isLossy |= known.size() < values.size();
        return known;
    }

    public int size() {
        return size;
    }

    /** @return the written bytes; the writer is empty afterwards */
    public byte[] toBytes() {
        byte[] result = Arrays.copyOf(bytes, size);
        if (bytes.length <= REUSED_BYTES_MAX) {
            REUSED_BUFFER.set(bytes);
        }
        bytes = EMPTY;
        size = 0;
        return result;
    }
}
