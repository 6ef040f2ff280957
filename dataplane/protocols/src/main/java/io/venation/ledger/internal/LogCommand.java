package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.CommandBatchEncoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochProof;
import io.venation.ledger.Recovery;
import io.venation.node.Signature;
import io.venation.receipt.Digest;
import java.util.List;

/** The content of a frame in the log. {@link LogFrame} encodes it. */
public sealed interface LogCommand {
    /**
     * A command of a client.
     *
     * @param data        its bytes.
     * @param withReceipt whether the client wants a receipt.
     */
    record Command(byte[] data, boolean withReceipt) {
        /** Bytes of a command in a frame, in addition to its data. */
        public static final int OVERHEAD = CommandBatchEncoder.CommandsEncoder.sbeBlockLength()
                + CommandBatchEncoder.CommandsEncoder.commandHeaderLength();
    }

    /**
     * Successive commands of a client.
     *
     * @param client   id of the client.
     * @param token    whose hash {@link Register} contains. So no other node can use the id, which everybody knows.
     * @param first    number of the first command, ≥ 1.
     * @param answered the client has the results up to this number.
     * @param commands the commands.
     */
    record Batch(long client, Digest token, long first, long answered, List<Command> commands) implements LogCommand {
        /** Copies the commands. */
        public Batch {
            commands = List.copyOf(commands);
        }
    }

    /**
     * Registers a client. The height of the frame is its id.
     *
     * @param tokenHash {@link #hash} of the token that all its batches contain.
     */
    record Register(Digest tokenHash) implements LogCommand {
        public static Digest hash(final Digest token) {
            return Digest.of(token.toBytes());
        }

        /** Returns the result. A client accepts its id only with this result, because hostile nodes can send it other answers. */
        byte[] result() {
            return tokenHash.toBytes();
        }
    }

    /**
     * Plans the next epoch, which is also the result as soon as enough members have signed it.
     *
     * @param next      with the attempt after that of the last candidate, so a repeated command has no effect.
     * @param timeMs    when the member has signed, in ms since 1970. If the members do not trust each other, a later signature replaces
     *                  an earlier one, and each of them is valid for {@link EpochPlans#SIGNED_MS}.
     * @param signature of a member.
     */
    record Candidate(Epoch next, long timeMs, Signature signature) implements LogCommand {}

    /**
     * Ends the epoch. Its receipt is the hand-over receipt, which proves the members of the next epoch.
     *
     * @param attempt   of the last {@link Candidate}.
     * @param signature of a member.
     */
    record Close(long attempt, Signature signature) implements LogCommand {}

    /**
     * Proves that a member has lied. The ledger keeps the proof, so that all nodes know it.
     *
     * @param evidence for {@link Clusters#liar}.
     */
    record Accusation(byte[] evidence) implements LogCommand {}

    /** Requests a state. It replaces the timer of a cluster if the members do not trust each other. */
    record Tick() implements LogCommand {}

    /**
     * Begins an epoch. The members refuse everything before.
     *
     * @param proof receipt of the {@link Close}, or a {@link Recovery}.
     */
    record Start(EpochProof proof) implements LogCommand {}
}
