// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Collects the fragments of a connection's next text message. */
final class PartialMessage {

    private static final int FRAGMENTS_MAX = 1_024;
    private static final char REPLACEMENT = '\uFFFD';

    private @Nullable Buffer start;
    private int fragmentCount;

    boolean isEmpty() {
        return start == null;
    }

    /**
     * Keeps a fragment, unless it is the final one, which is for {@link #finish}.
     *
     * @return false if this fragment takes the message over its limit of bytes or fragments
     */
    boolean add(Buffer fragment, boolean isFinal, int bytesMax) {
        if (fragment.length() + (start == null ? 0 : start.length()) > bytesMax || ++fragmentCount > FRAGMENTS_MAX) {
            return false;
        }
        if (!isFinal) {
            start = (start == null ? Buffer.buffer() : start).appendBuffer(fragment);
        }
        return true;
    }

    /** @return the message, or null if it is not valid UTF-8 */
    @Nullable
    String finish(Buffer finalFragment) {
        Buffer message = start == null ? finalFragment : start.appendBuffer(finalFragment);
        start = null;
        fragmentCount = 0;
        String text = message.toString(StandardCharsets.UTF_8);
        boolean isValid = text.indexOf(REPLACEMENT) < 0
                || ByteBufUtil.isText(Unpooled.wrappedBuffer(message.getBytes()), StandardCharsets.UTF_8);
        return isValid ? text : null;
    }
}
