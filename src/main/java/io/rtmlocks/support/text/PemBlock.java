// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.text;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One key or certificate of a text in PEM (RFC 7468). */
public final class PemBlock {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,64})-----");
    private static final Pattern COMMENT = Pattern.compile("^\\h*+#.*", Pattern.MULTILINE);
    private static final Pattern WHITE_SPACE = Pattern.compile("[\\h\\v]");

    private final String label;
    private final String base64;

    private PemBlock(String label, String base64) {
        this.label = label;
        this.base64 = base64;
    }

    /**
     * Finds all blocks. Text around them, indentation and lines that begin with {@code #} are ignored.
     *
     * @throws IllegalArgumentException if a block has no end
     */
    public static List<PemBlock> parse(String pem) {
        String text = COMMENT.matcher(pem).replaceAll("");
        List<PemBlock> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        for (int end = 0; begin.find(end); ) {
            String endLine = "-----END " + begin.group(1) + "-----";
            end = text.indexOf(endLine, begin.end());
            if (end < 0) {
                throw new IllegalArgumentException("the file is incomplete: the line " + endLine + " is missing");
            }
            blocks.add(new PemBlock(begin.group(1), text.substring(begin.end(), end)));
            end += endLine.length();
        }
        return blocks;
    }

    /** Such as {@code CERTIFICATE} or {@code PUBLIC KEY}. */
    public String label() {
        return label;
    }

    /** Whether the block is an encrypted key. PKCS #8 shows that in its label, and the older formats in a header (RFC 1421). */
    public boolean isEncrypted() {
        return label.startsWith("ENCRYPTED ") || base64.contains(",ENCRYPTED");
    }

    /** @throws IllegalArgumentException if the content is not base64 */
    public byte[] bytes() {
        try {
            return Base64.getDecoder().decode(WHITE_SPACE.matcher(base64).replaceAll(""));
        } catch (IllegalArgumentException e) {
            String hint = base64.contains("\\n") ? ": replace each \\n with a line break" : "";
            throw new IllegalArgumentException("a " + label + " in the file is not valid base64" + hint, e);
        }
    }
}
