// SPDX-License-Identifier: Apache-2.0
/**
 * Delivers the events of a shard's journal to the URLs in the configuration, signed as the Standard Webhooks specification says.
 *
 * <p>The leader's {@link WebhookDelivery} decides when an event is sent, and hands it to an {@link HttpEndpoint}, which posts it. While it
 * makes progress, it appends a {@code WebhookDelivered} command at most once a second. The next leader continues from that position.
 */
@NullMarked
package io.rtmlocks.shard.webhook;

import org.jspecify.annotations.NullMarked;
