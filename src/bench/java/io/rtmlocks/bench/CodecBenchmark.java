// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.lock.Requests;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Mode;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.FrameWriter;
import io.rtmlocks.wire.RequestFrame;
import io.vertx.core.json.JsonObject;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * From the text of a request to a command, and from the answer to its text: as the service does it, and with the JSON object of
 * Vert.x, which checks less.
 */
@State(Scope.Thread)
public class CodecBenchmark {
    private static final String REQUEST =
            "{\"id\":1234567,\"op\":\"acquireLock\",\"channel\":\"room-17\",\"lockName\":\"seat-12\",\"retry\":true,\"create\":true}";

    private long token = System.currentTimeMillis() << 10;

    @Benchmark
    public String ours() throws BadFrameException {
        RequestFrame frame = RequestFrame.read(REQUEST);
        Request command = frame.toRequest();
        Reply answer = new Reply.Granted(
                command.channel(),
                command.lockName(),
                "alice",
                30,
                ++token,
                0,
                false,
                0,
                Mode.EXCLUSIVE,
                0,
                token - 1,
                false);
        return FrameWriter.reply(frame.id(), new StampedReply(token >> 10, answer));
    }

    @Benchmark
    public String jsonObject() {
        JsonObject frame = new JsonObject(REQUEST);
        ChannelKey channel = new ChannelKey(ChannelType.MESSAGE, frame.getString("channel"));
        Request.AcquireLock command = Requests.acquire(
                channel, frame.getString("lockName"), frame.getBoolean("retry", false), frame.getLong("ttl", 0L));
        return new JsonObject()
                .put("id", frame.getLong("id"))
                .put("errorCode", 0)
                .put("timestamp", ++token >> 10)
                .put("channel", channel.name())
                .put("channelType", channel.type().name())
                .put("lockName", command.lockName())
                .put("owner", "alice")
                .put("ttl", 30)
                .put("fencingToken", token)
                .put("waitedMs", 0)
                .encode();
    }
}
