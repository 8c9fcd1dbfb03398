// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values that a {@link BinaryWriter} wrote. The input may be invalid.
 *
 * <p>For any input, reading either returns a value or throws a {@link BadMessageException}. It allocates at most a small multiple of the
 * input's length.
 */
public final class BinaryReader {

    private final byte[] bytes;
    private final int end;
    private int position;

    public BinaryReader(byte[] bytes) {
        this(bytes, bytes.length);
    }

    /** @param length the length of the message; later bytes are not read */
    public BinaryReader(byte[] bytes, int length) {
        this.bytes = bytes;
        this.end = length;
    }

    /** Reads one value, which takes at least one byte. */
    public interface Decoder<T> {
        T decode(BinaryReader in) throws BadMessageException;
    }

    private int remaining() {
        return end - position;
    }

    public boolean hasMore() {
        return remaining() > 0;
    }

    private int readByte() throws BadMessageException {
        if (remaining() == 0) {
            throw new BadMessageException("the message is truncated");
        }
        return bytes[position++];
    }

    public boolean flag() throws BadMessageException {
        int value = readByte();
        if (value != 0 && value != 1) {
            throw new BadMessageException("not a boolean: " + value);
        }
        return value == 1;
    }

    public long number() throws BadMessageException {
        long result = 0;
        for (int shift = 0; shift < Long.SIZE; shift += BinaryWriter.VARINT_BITS) {
            int next = readByte();
            result |= (long) (next & BinaryWriter.VARINT_MASK) << shift;
            if ((next & BinaryWriter.CONTINUATION_BIT) == 0) {
                return (result >>> 1) ^ -(result & 1);
            }
        }
        throw new BadMessageException("unterminated number");
    }

    /** Reads a number that must fit an {@code int}. {@link ComponentCodec} calls this method through reflection. */
    public int integer() throws BadMessageException {
        return number(Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** @return a number from {@code min} to {@code max} */
    public int number(int min, int max) throws BadMessageException {
        long value = number();
        if (value < min || value > max) {
            throw new BadMessageException(value + " is outside the range " + min + " to " + max);
        }
        return (int) value;
    }

    /** @return the number of following elements, each of which takes at least one byte */
    private int count() throws BadMessageException {
        return checkCount(number(0, Integer.MAX_VALUE));
    }

    private int checkCount(int count) throws BadMessageException {
        if (count > remaining()) {
            throw new BadMessageException(count + " elements cannot fit in the remaining " + remaining() + " bytes");
        }
        return count;
    }

    public <E> E enumConstant(E[] constants) throws BadMessageException {
        return constants[number(0, constants.length - 1)];
    }

    public String text() throws BadMessageException {
        int length = integer();
        if (length < 0) {
            return utf16Text(checkCount(~length));
        }
        position += checkCount(length);
        return new String(bytes, position - length, length, StandardCharsets.ISO_8859_1);
    }

    private String utf16Text(int length) throws BadMessageException {
        char[] chars = new char[length];
        for (int i = 0; i < length; i++) {
            chars[i] = (char) number(0, Character.MAX_VALUE);
        }
        return new String(chars);
    }

    public byte[] bytes() throws BadMessageException {
        int length = count();
        position += length;
        return Arrays.copyOfRange(bytes, position - length, position);
    }

    public <T> @Nullable T optional(Decoder<T> decoder) throws BadMessageException {
        return flag() ? decoder.decode(this) : null;
    }

    public <T> List<T> list(Decoder<T> decoder) throws BadMessageException {
        int count = count();
        List<T> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(decoder.decode(this));
        }
        return values;
    }

    /** @throws BadMessageException if there are bytes left */
    public void end() throws BadMessageException {
        if (remaining() > 0) {
            throw new BadMessageException(remaining() + " unexpected trailing bytes");
        }
    }
}
