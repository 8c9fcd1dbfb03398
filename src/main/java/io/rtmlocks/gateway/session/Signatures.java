// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import io.rtmlocks.support.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;

/** Signs the values that a gateway gives to clients, so that every node can tell them from invented ones. Confined to one context. */
public final class Signatures {

    private final List<Mac> macs;

    /** @param secrets the same on all nodes. The first secret is used for signing, and a signature made with any of them is accepted */
    public Signatures(List<String> secrets) {
        this.macs = secrets.stream()
                .map(secret -> Sha256.hmac(secret.getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    /** @return the signature in base64url */
    public String sign(byte[] content) {
        return sign(content, macs.getFirst());
    }

    public boolean isValid(byte[] content, String signature) {
        byte[] given = signature.getBytes(StandardCharsets.UTF_8);
        return macs.stream()
                .anyMatch(mac -> MessageDigest.isEqual(given, sign(content, mac).getBytes(StandardCharsets.UTF_8)));
    }

    private static String sign(byte[] content, Mac mac) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal(content));
    }
}
