// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.config.Config.ClusterSettings;
import io.rtmlocks.support.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import javax.crypto.Mac;

/**
 * A key derived from the name and secret of a cluster. Each purpose has its own key, so that a leaked key reveals neither the secret nor
 * another key.
 */
final class ClusterKey {

    private final byte[] bytes;

    private ClusterKey(byte[] bytes) {
        this.bytes = bytes;
    }

    /** @param purpose a name that is unique to the use of the key */
    static ClusterKey of(String cluster, String secret, String purpose) {
        byte[] key = ("rtm-locks secret " + secret).getBytes(StandardCharsets.UTF_8);
        return new ClusterKey(Sha256.hmac(key).doFinal((purpose + ' ' + cluster).getBytes(StandardCharsets.UTF_8)));
    }

    /** The keys for a purpose: this node's own, then the second one that it accepts while the secret is being rotated. */
    static List<ClusterKey> allOf(ClusterSettings cluster, String purpose) {
        Stream<String> secrets = cluster.secretAlso().isEmpty()
                ? Stream.of(cluster.secret())
                : Stream.of(cluster.secret(), cluster.secretAlso());
        return secrets.distinct()
                .map(secret -> of(cluster.name(), secret, purpose))
                .toList();
    }

    /** The MAC of the concatenated parts. */
    byte[] computeMac(byte[]... parts) {
        Mac mac = Sha256.hmac(bytes);
        for (byte[] part : parts) {
            mac.update(part);
        }
        return mac.doFinal();
    }

    byte[] bytes() {
        return bytes.clone();
    }
}
