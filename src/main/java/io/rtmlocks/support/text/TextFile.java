// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.text;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The content of a text file that a user supplies. The text is the same no matter how an editor or a shell has saved the file: in UTF-8,
 * UTF-16 or UTF-32, with or without a byte order mark, and with any line ending. {@code ArchitectureTest} checks that all such files are
 * read through this class. Reading blocks the calling thread.
 */
public final class TextFile {
    public static final int BYTES_MAX = 1 << 20;

    /** Matches at the start of every line, because concatenating files leaves byte order marks in the middle of the text. */
    private static final Pattern BYTE_ORDER_MARKS = Pattern.compile("^\\uFEFF+", Pattern.MULTILINE);

    private static final Pattern LINE_ENDING = Pattern.compile("\r\n?");

    private final byte[] bytes;

    private TextFile(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Content that comes from somewhere else than a file, such as a download. */
    public static TextFile of(byte[] bytes) {
        return new TextFile(bytes.clone());
    }

    public static TextFile read(Path file) throws UnreadableFileException {
        return read(file, BYTES_MAX);
    }

    /** @param name the file name from a variable or setting; white space around it is ignored */
    public static TextFile read(String name, int bytesMax) throws UnreadableFileException {
        if (name.isBlank()) {
            throw new UnreadableFileException("the file name is empty");
        }
        try {
            return read(Path.of(name.strip()), bytesMax);
        } catch (InvalidPathException e) {
            throw new UnreadableFileException("not a valid file name");
        }
    }

    private static TextFile read(Path file, int bytesMax) throws UnreadableFileException {
        if (Files.isDirectory(file)) {
            throw new UnreadableFileException("it is a folder, not a file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return within(bytesMax, in.readNBytes(bytesMax + 1));
        } catch (NoSuchFileException e) {
            throw new UnreadableFileException("no such file" + hintFor(file.toString()));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Reads up to the end of the first line, so that a user at a terminal need not end the input. */
    public static TextFile readLine(InputStream in) throws UnreadableFileException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try {
            for (int next = in.read(); next >= 0 && line.size() <= BYTES_MAX; next = in.read()) {
                line.write(next);
                if (next == '\n') {
                    int unitBytes = new TextFile(line.toByteArray()).unitBytes();
                    line.writeBytes(in.readNBytes(Math.floorMod(-line.size(), unitBytes)));
                    break;
                }
            }
        } catch (IOException e) {
            throw unreadable(e);
        }
        return within(BYTES_MAX, line.toByteArray());
    }

    private static TextFile within(int bytesMax, byte[] bytes) throws UnreadableFileException {
        if (bytes.length > bytesMax) {
            throw new UnreadableFileException("it has more than " + bytesMax + " bytes");
        }
        return new TextFile(bytes);
    }

    private static String hintFor(String name) {
        if (name.startsWith("~")) {
            return " (~ is only expanded by a shell: use the full path)";
        }
        return name.startsWith("\"") || name.startsWith("'") ? " (the quotes are part of the name: remove them)" : "";
    }

    private static UnreadableFileException unreadable(IOException e) {
        if (e instanceof AccessDeniedException) {
            return new UnreadableFileException("permission denied for the user " + System.getProperty("user.name"));
        }
        String reason = e instanceof FileSystemException failure ? failure.getReason() : e.getMessage();
        return new UnreadableFileException(
                Objects.requireNonNullElse(reason, "input error").toLowerCase(Locale.ROOT));
    }

    /**
     * The text, without byte order marks. Its lines end with {@code \n}.
     *
     * @throws UnreadableFileException if the content is binary, or in an encoding that could only be guessed
     */
    public String text() throws UnreadableFileException {
        Charset charset = charset();
        CharBuffer chars = CharBuffer.allocate(bytes.length);
        boolean isMalformed =
                charset.newDecoder().decode(ByteBuffer.wrap(bytes), chars, true).isError();
        String text = normalize(chars.flip().toString());
        int zero = text.indexOf('\0');
        if (isMalformed || zero >= 0) {
            String before = zero < 0 ? text : text.substring(0, zero);
            long line = 1 + before.chars().filter(each -> each == '\n').count();
            throw new UnreadableFileException(
                    "line " + line + " is not " + charset + " text: save the file as plain text in UTF-8");
        }
        return text;
    }

    /** Like {@link #text}, for a format in which only ASCII matters, such as PEM: its comments may be in any encoding. */
    public String lenientText() {
        return normalize(new String(bytes, charset()));
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    /** Removes byte order marks and unifies line endings. For text that a shell has copied from a file into a variable. */
    public static String normalize(String text) {
        return BYTE_ORDER_MARKS
                .matcher(LINE_ENDING.matcher(text).replaceAll("\n"))
                .replaceAll("");
    }

    /**
     * Detects the encoding. If there is no byte order mark, the zero bytes in the first character reveal it, because every format that is
     * read here begins with an ASCII character.
     */
    private Charset charset() {
        boolean isBigEndian = at(0) == 0 || at(0) == 0xFE;
        return switch (unitBytes()) {
            case 4 -> Charset.forName(isBigEndian ? "UTF-32BE" : "UTF-32LE");
            case 2 -> isBigEndian ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
            default -> StandardCharsets.UTF_8;
        };
    }

    private int unitBytes() {
        if ((at(0) == 0 && at(1) == 0) || (at(2) == 0 && at(3) == 0)) {
            return 4;
        }
        boolean hasMark = (at(0) == 0xFF && at(1) == 0xFE) || (at(0) == 0xFE && at(1) == 0xFF);
        return hasMark || at(0) == 0 || at(1) == 0 ? 2 : 1;
    }

    private int at(int index) {
        return index < bytes.length ? Byte.toUnsignedInt(bytes[index]) : -1;
    }
}
