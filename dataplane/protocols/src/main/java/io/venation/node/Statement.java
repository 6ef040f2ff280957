package io.venation.node;

import io.venation.internal.codec.overlay.SignedStatementDecoder;
import io.venation.internal.codec.overlay.SignedStatementEncoder;
import io.venation.internal.codec.overlay.StatementKind;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A statement that a node signs, so that any other node can check it later. The kind defines the meaning of the other
 * fields.
 *
 * @param network for which it holds. It proves nothing in another one.
 * @param epoch   number that distinguishes statements about the same slot; 0 if the kind has none.
 * @param kind    of the statement.
 * @param slot    subject of the statement.
 * @param value   that the node assigns to the slot.
 */
public record Statement(Digest network, long epoch, Kind kind, Digest slot, Digest value) {
    /** No certificate and no TLS handshake starts with these letters. So a signature is of no use there. */
    private static final byte[] PREFIX = "HOLO-STATEMENT-1".getBytes(StandardCharsets.US_ASCII);

    /** Kinds of statements. */
    public enum Kind {
        /** The value is a hash of the address and the zone of the node {@code slot}. The epoch is its incarnation. */
        MEMBER(true),
        /** The node has broadcast the message {@code slot}, whose payload has the receipt id {@code value}. */
        BROADCAST(true),
        /**
         * The node has passed on a message to the node {@code value}. The slot is the first half of the previous signature
         * of the message.
         */
        HOP(false),
        /** The node has the message {@code slot}, whose payload has the receipt id {@code value}. */
        DELIVERY(false),
        /** The node has removed the node {@code slot} from the network. The value is the same. */
        REMOVAL(false),
        /**
         * The ledger has the state {@code value} in an epoch. The first word of the slot is the height. The node has made the
         * state durable.
         */
        LEDGER(true),
        /**
         * The node, a member of the ledger, plans an epoch. The first two words of the slot are the attempt, and the time of
         * the signature. The value is a hash of the epoch with its members.
         */
        CANDIDATE(false),
        /**
         * The node, a member of the ledger, ends the epoch before this one. Slot and value are those of {@link #CANDIDATE}, without
         * the time.
         */
        CLOSE(false),
        /**
         * The node, a member of the ledger, begins an epoch after the loss of too many members. The first word of the slot is the height,
         * and the value is a hash of the epoch and the state.
         */
        RECOVERY(false),
        /**
         * The node has frames on its disk. The epoch is a version of the shard map, and the slot is a hash of their digests. The first
         * word of the value tells how many of them were new.
         */
        STORAGE(false),
        /**
         * The node, the owner of a name, assigns the snapshot {@code value} to it, or removes the name if the value is 0. The slot is the
         * hash of the name. The epoch is the number of earlier changes that the node has signed.
         */
        NAME(false),
        /**
         * The node, a member of a ledger whose members do not trust each other, votes for a block. The first word of the slot is the
         * round, and the others identify the epoch. The value is a hash of the block, the round of its parent, and the block that the
         * vote decides.
         */
        VOTE(true),
        /**
         * The node, a member of such a ledger, gives up all rounds up to one. The slot is that of a {@link #VOTE}. The first word of the
         * value is the round of the highest certificate that the node knows.
         */
        TIMEOUT(false),
        /** The node submits a frame of commands to such a ledger. The slot identifies the epoch, and the value is a hash of the frame. */
        COMMANDS(false),
        /** The node, a member of the main ledger, creates a named ledger. Slot and value are hashes of its name and its first epoch. */
        CREATION(false);

        private final boolean isExclusive;

        Kind(final boolean isExclusive) {
            this.isExclusive = isExclusive;
        }

        /** Returns whether a node may sign only one value for a slot and an epoch. Two values prove misbehaviour. */
        public boolean isExclusive() {
            return isExclusive;
        }
    }

    /**
     * Returns the bytes that a node signs.
     *
     * <pre>
     *     0   16  HOLO-STATEMENT-1
     *    16   32  network
     *    48    8  epoch, little-endian
     *    56    1  kind: 1 MEMBER, 2 BROADCAST, 3 HOP, 4 DELIVERY, 5 REMOVAL, 6 LEDGER, 7 CANDIDATE, 8 CLOSE, 9 RECOVERY,
     *                   10 STORAGE, 11 NAME, 12 VOTE, 13 TIMEOUT, 14 COMMANDS, 15 CREATION
     *    57   32  slot
     *    89   32  value
     * </pre>
     */
    public byte[] toBytes() {
        final byte[] bytes = new byte[SignedStatementEncoder.ENCODED_LENGTH];
        write(new SignedStatementEncoder().wrap(new UnsafeBuffer(bytes), 0));
        return bytes;
    }

    void write(final SignedStatementEncoder encoder) {
        encoder.putPrefix(PREFIX, 0, PREFIX.length).epoch(epoch).kind(StatementKind.valueOf(kind.name()));
        NodeTypes.put(encoder.network(), network);
        NodeTypes.put(encoder.slot(), slot);
        NodeTypes.put(encoder.value(), value);
    }

    static Statement read(final SignedStatementDecoder decoder) {
        return new Statement(
                NodeTypes.digest(decoder.network()),
                decoder.epoch(),
                Kind.valueOf(decoder.kind().name()),
                NodeTypes.digest(decoder.slot()),
                NodeTypes.digest(decoder.value()));
    }
}
