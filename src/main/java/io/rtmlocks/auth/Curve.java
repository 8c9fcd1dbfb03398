// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;

/** The elliptic curves of ECDSA tokens, each with the only algorithm that uses it (RFC 7518 §3.4). */
enum Curve {
    P_256("secp256r1", TokenAlgorithm.ES256),
    P_384("secp384r1", TokenAlgorithm.ES384),
    P_521("secp521r1", TokenAlgorithm.ES512);

    @SuppressWarnings("ImmutableEnumChecker") // ECParameterSpec has no setters
    private final ECParameterSpec parameters;

    private final TokenAlgorithm algorithm;

    Curve(String javaName, TokenAlgorithm algorithm) {
        this.algorithm = algorithm;
        try {
            AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
            named.init(new ECGenParameterSpec(javaName));
            this.parameters = named.getParameterSpec(ECParameterSpec.class);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has this curve", e);
        }
    }

    ECParameterSpec parameters() {
        return parameters;
    }

    TokenAlgorithm algorithm() {
        return algorithm;
    }

    /** The curve's name as it appears in a JSON Web Key, such as {@code P-256}. */
    @Override
    public String toString() {
        return name().replace('_', '-');
    }
}
