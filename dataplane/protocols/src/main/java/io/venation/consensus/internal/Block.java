package io.venation.consensus.internal;

import io.venation.receipt.Digest;
import java.util.List;

/**
 * Orders frames of commands.
 *
 * <pre>
 *   block 1 ◄─ certificate ─ block 2 ◄─ certificate ─ block 3      frames: digests only
 * </pre>
 *
 * @param round    of the block. It determines the leader.
 * @param timeMs   clock of the leader in ms since 1970, but not before the time of the parent.
 * @param parent   certificate of the block before.
 * @param timeouts proves that the rounds in between were given up. Null if there are none.
 * @param frames   ids of up to {@link #FRAME_LIMIT} frames, see {@link CommandFrame#id}.
 */
public record Block(
        long round, long timeMs, BlockCertificate parent, TimeoutCertificate timeouts, List<Digest> frames) {
    /** Most frames of a block. */
    static final int FRAME_LIMIT = 64;

    public Block {
        frames = List.copyOf(frames);
        if (frames.size() > FRAME_LIMIT) {
            throw new IllegalArgumentException("frames.size()=" + frames.size() + ": must be at most " + FRAME_LIMIT);
        }
    }

    /** Returns the id of the block: BLAKE3 of the id of the epoch and the encoded block. */
    public Digest id(final Scope scope) {
        return ConsensusTypes.hash(scope.id(), ConsensusTypes.toBytes(this));
    }
}
