// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An entry of a shard's log: commands that are applied in order, with the same timestamp. It holds the commands both as objects and
 * encoded. After it is applied, only the encoded form is kept.
 */
public final class ShardLogEntry {

    private static final BinaryCodec<Content> CONTENT = BinaryCodecs.of(Content.class);
    private static final BinaryCodec<Command> COMMAND = BinaryCodecs.of(Command.class);

    private final Moment moment;
    private final byte[] bytes;
    private List<Proposal> proposals;

    private ShardLogEntry(Moment moment, List<Proposal> proposals, byte[] bytes) {
        this.moment = moment;
        this.proposals = proposals;
        this.bytes = bytes;
    }

    /** The form in which an entry is stored on disk and sent to other replicas. */
    @SuppressWarnings("ArrayRecordComponent") // written, and never compared
    private record Content(Moment moment, byte[] commands) {}

    /** A command, and the address of the gateway that sent it. */
    public record Proposal(String gateway, Command command) {

        /** The gateways that sent these commands, each once. */
        public static Stream<String> gatewaysOf(List<Proposal> proposals) {
            return proposals.stream().map(Proposal::gateway).distinct();
        }
    }

    public Moment moment() {
        return moment;
    }

    public List<Proposal> proposals() {
        return proposals;
    }

    public int bytes() {
        return bytes.length;
    }

    /** Frees the commands of an applied entry. */
    public void discardProposals() {
        proposals = List.of();
    }

    public static void write(BinaryWriter out, ShardLogEntry entry) {
        out.value(new Content(entry.moment, entry.bytes), CONTENT);
    }

    public static ShardLogEntry read(BinaryReader in) throws BadMessageException {
        Content content = CONTENT.decode(in);
        BinaryReader commands = new BinaryReader(content.commands);
        List<Proposal> proposals = new ArrayList<>();
        String gateway = "";
        while (commands.hasMore()) {
            gateway = commands.flag() ? gateway : commands.text();
            proposals.add(new Proposal(gateway, COMMAND.decode(commands)));
        }
        return new ShardLogEntry(content.moment, proposals, content.commands);
    }

    /** An entry that is being filled. */
    public static final class Builder {
        private final List<Proposal> proposals = new ArrayList<>();
        private final BinaryWriter out = new BinaryWriter();
        private String lastGateway = "";

        /**
         * Adds a command. The gateway's address is written only if it differs from the previous command's. If encoding throws, the entry is
         * left unchanged.
         *
         * @param version the table's format version
         */
        public void add(String gateway, Command command, int version) {
            out.setVersion(version);
            int sizeBefore = out.size();
            boolean isSameGateway = gateway.equals(lastGateway);
            try {
                out.flag(isSameGateway);
                if (!isSameGateway) {
                    out.text(gateway);
                }
                COMMAND.encode(out, command);
            } catch (RuntimeException e) {
                out.truncate(sizeBefore);
                throw e;
            }
            lastGateway = gateway;
            proposals.add(new Proposal(gateway, command));
        }

        public boolean isFull(int commandsMax, int bytesMax) {
            return proposals.size() >= commandsMax || out.size() >= bytesMax;
        }

        public List<Proposal> proposals() {
            return proposals;
        }

        public ShardLogEntry build(Moment moment) {
            return new ShardLogEntry(moment, proposals, out.toBytes());
        }
    }
}
