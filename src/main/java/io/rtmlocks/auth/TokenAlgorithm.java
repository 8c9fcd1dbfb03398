// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import java.util.Arrays;
import java.util.Optional;

/** The supported signature algorithms, with their names in RFC 7518 and RFC 8037. */
public enum TokenAlgorithm {
    HS256,
    RS256,
    RS384,
    RS512,
    PS256,
    PS384,
    PS512,
    ES256,
    ES384,
    ES512,
    /** EdDSA, which is supported only with the curve Ed25519. */
    EDDSA;

    /**
     * Finds an algorithm by its name in {@code alg}. Also accepts "Ed25519", which is the name that RFC 9864 gives to EdDSA on that curve.
     */
    static Optional<TokenAlgorithm> ofName(String name) {
        return name.equals("Ed25519")
                ? Optional.of(EDDSA)
                : Arrays.stream(values())
                        .filter(each -> each.toString().equals(name))
                        .findFirst();
    }

    /** The name in tokens and settings. */
    @Override
    public String toString() {
        return this == EDDSA ? "EdDSA" : name();
    }

    /** Whether the same key signs and verifies. */
    public boolean isSymmetric() {
        return this == HS256;
    }
}
