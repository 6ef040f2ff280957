package io.venation.ledger;

import io.venation.internal.codec.ledger.StateFieldsDecoder;
import io.venation.internal.codec.ledger.StateFieldsEncoder;
import io.venation.node.Statement;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Identifies the state of the ledger at a height. The members sign it.
 *
 * @param epoch        number of the epoch.
 * @param membersSince number of the first epoch with the same members. They have not changed since.
 * @param height       number of frames in the log.
 * @param logRoot      root of the Merkle tree over all frames, with their commands and results.
 * @param stateRoot    root of an ordered map with the state: that of the {@link StateMachine}, the clients, and the log.
 * @param logTimeMs    time of the ledger in ms since 1970.
 */
public record LedgerState(
        long epoch, long membersSince, long height, Digest logRoot, Digest stateRoot, long logTimeMs) {
    private static final int SIGNED_LENGTH = 80;
    private static final int STATE_ROOT_OFFSET = 32;
    private static final int TIME_OFFSET = 64;
    private static final int MEMBERS_OFFSET = 72;

    /** Checks the numbers. */
    public LedgerState {
        if (membersSince < 1 || membersSince > epoch || height < 0) {
            throw new IllegalArgumentException(
                    "epoch=" + epoch + " membersSince=" + membersSince + " height=" + height + ": not in an epoch");
        }
    }

    /** Returns whether this state follows another one. The other one can be null. */
    public boolean isAfter(final LedgerState other) {
        return other == null || epoch > other.epoch || epoch == other.epoch && height > other.height;
    }

    /**
     * Returns what a member signs: BLAKE3 of the log root, the state root, the log time in ms and {@link #membersSince}
     * (both little-endian). A member signs one state for each height.
     *
     * @param network id of the network.
     * @return the statement.
     */
    public Statement statement(final Digest network) {
        final byte[] signed = new byte[SIGNED_LENGTH];
        logRoot.write(signed, 0);
        stateRoot.write(signed, STATE_ROOT_OFFSET);
        final UnsafeBuffer numbers = new UnsafeBuffer(signed);
        numbers.putLong(TIME_OFFSET, logTimeMs, ByteOrder.LITTLE_ENDIAN);
        numbers.putLong(MEMBERS_OFFSET, membersSince, ByteOrder.LITTLE_ENDIAN);
        return new Statement(network, epoch, Statement.Kind.LEDGER, new Digest(height, 0, 0, 0), Digest.of(signed));
    }

    /** Returns the encoded state, for {@link #parse}. */
    public byte[] toBytes() {
        final byte[] bytes = new byte[StateFieldsEncoder.ENCODED_LENGTH];
        write(new StateFieldsEncoder().wrap(new UnsafeBuffer(bytes), 0));
        return bytes;
    }

    /**
     * Decodes a state.
     *
     * @param bytes of {@link #toBytes}.
     * @return the state.
     */
    public static LedgerState parse(final byte... bytes) {
        return read(new StateFieldsDecoder().wrap(new UnsafeBuffer(bytes), 0));
    }

    public void write(final StateFieldsEncoder encoder) {
        encoder.epoch(epoch).membersSince(membersSince).height(height).logTimeMs(logTimeMs);
        NodeTypes.put(encoder.logRoot(), logRoot);
        NodeTypes.put(encoder.stateRoot(), stateRoot);
    }

    public static LedgerState read(final StateFieldsDecoder decoder) {
        return new LedgerState(
                decoder.epoch(),
                decoder.membersSince(),
                decoder.height(),
                NodeTypes.digest(decoder.logRoot()),
                NodeTypes.digest(decoder.stateRoot()),
                decoder.logTimeMs());
    }
}
