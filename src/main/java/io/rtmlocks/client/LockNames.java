// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Derives lock names from keys that need not follow the service's rules for names. */
public final class LockNames {
    static final int BYTES_MAX = 256;

    private LockNames() {}

    /**
     * Returns the key itself, unless it is empty, is longer than 256 bytes, begins with an underscore or has a control character. Such a
     * key becomes {@code sha256:} followed by its hash. Some of these keys would be valid names, but the rule cannot change, because all
     * releases of this client must take the same lock for a key.
     */
    public static String of(String key) {
        return isValid(key) && !key.startsWith("_") ? key : "sha256:" + hashOf(key);
    }

    /** Whether the service accepts this name of a user, a channel or a lock. */
    static boolean isValid(String name) {
        return !name.isEmpty()
                && !name.equals("_admin")
                && name.getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX
                && name.codePoints()
                        .noneMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE);
    }

    /**
     * Hashes the key's raw UTF-16 code units. Encoding the key first would replace unpaired surrogates, so different keys could collide.
     */
    private static String hashOf(String key) {
        ByteBuffer chars = ByteBuffer.allocate(key.length() * Character.BYTES);
        chars.asCharBuffer().put(key);
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(chars);
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
