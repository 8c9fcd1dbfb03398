// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Equal secrets give equal credentials, and different secrets give different ones. */
class DerivedCredentialsTest {

    /** RFC 8032 §7.1, test 1. Every Java version must derive the same key from a seed. */
    @Test
    void keyPair_matchesRfc8032Vector() throws Exception {
        byte[] seed = HexFormat.of().parseHex("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60");

        byte[] encoded = DerivedCredentials.keyPair(seed).getPublic().getEncoded();

        assertThat(HexFormat.of().formatHex(encoded))
                .endsWith("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");
    }

    @Test
    void equalSeeds_giveEqualSelfSignedCertificates() throws Exception {
        byte[] seed = seed(1);

        Credentials first = DerivedCredentials.of(seed);
        Credentials second = DerivedCredentials.of(seed);

        assertThat(first.certificateChain().get(0).getEncoded())
                .isEqualTo(second.certificateChain().get(0).getEncoded());
        assertThat(first.certificateChain().get(0).getVersion()).isEqualTo(3);
        first.certificateChain().get(0).verify(second.certificateChain().get(0).getPublicKey());
        first.certificateChain().get(0).checkValidity();
        assertThat(DerivedCredentials.of(seed(2)).certificateChain().get(0).getEncoded())
                .isNotEqualTo(first.certificateChain().get(0).getEncoded());
    }

    private static byte[] seed(int value) {
        byte[] seed = new byte[DerivedCredentials.SEED_BYTES];
        Arrays.fill(seed, (byte) value);
        return seed;
    }
}
