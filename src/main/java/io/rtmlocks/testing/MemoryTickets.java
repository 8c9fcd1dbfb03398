// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TicketLifetime;
import io.rtmlocks.wire.FrameWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Issues and checks the tickets of the in-memory service (protocol/tokens.md#tickets). They have the claims of a node's tickets, but no
 * signature that a backend could verify.
 */
final class MemoryTickets {
    private record TicketGrant(ChannelKey channel, LockView lock) {}

    private final Map<String, TicketGrant> issued = new HashMap<>();

    String issue(ChannelKey channel, LockView lock, long utcMillis) {
        String claims = FrameWriter.event(out -> out.text("sub", lock.owner().userId())
                .text("iss", "rtm-locks")
                .channel(channel)
                .text("lockName", lock.lockName())
                .number("fencingToken", lock.owner().fencingToken())
                .flag("mayWriteStorage", true)
                .number("iat", MILLISECONDS.toSeconds(utcMillis))
                .number("exp", MILLISECONDS.toSeconds(utcMillis + TicketLifetime.millis(lock))));
        String ticket = base64("{\"alg\":\"ES256\",\"typ\":\"JWT\"}") + '.' + base64(claims) + '.' + base64("unsigned");
        issued.put(ticket, new TicketGrant(channel, lock));
        return ticket;
    }

    /** @return a copy of the write that is attributed to the ticket's user; null if the ticket is unknown or is for another channel */
    Request.@Nullable WriteMetadata authorize(Request.WriteMetadata write, String ticket) {
        TicketGrant grant = issued.get(ticket);
        if (grant == null || !grant.channel.equals(write.channel())) {
            return null;
        }
        LockView.OwnerView owner = grant.lock.owner();
        return write.inNameOf(owner.userId(), grant.lock.lockName(), owner.fencingToken());
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
