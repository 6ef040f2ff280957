package io.venation.consensus.internal;

import io.venation.consensus.internal.ConsensusMessage.Commands;
import io.venation.consensus.internal.ConsensusMessage.Found;
import io.venation.consensus.internal.ConsensusMessage.Want;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Requests blocks and frames that this member lacks, and answers such requests. One thread. */
final class MissingParts {
    private static final int WANTED_LIMIT = 4_096;

    private final Host host;
    private final BlockTree blocks;
    private final CommandPool pool;
    /** Ancestors of certified blocks. A quorum has checked the certificates in them, so this member does not do it again. */
    private final Set<Digest> wantedBlocks = new HashSet<>();
    /** A lying leader chooses these ids. They can be those of wrong blocks. */
    private final Set<Digest> wantedFrames = new HashSet<>();

    MissingParts(final Host host, final BlockTree blocks, final CommandPool pool) {
        this.host = host;
        this.blocks = blocks;
        this.pool = pool;
    }

    /** Returns some frames of these blocks that this member lacks. */
    List<Digest> framesOf(final List<Block> path) {
        return path.stream()
                .flatMap(block -> block.frames().stream())
                .filter(frame -> pool.get(frame) == null)
                .distinct()
                .limit(Block.FRAME_LIMIT)
                .toList();
    }

    /**
     * Requests the last missing block before another one. If there is none, requests missing frames.
     *
     * @return whether something is missing.
     */
    boolean request(final Digest tip, final Digest from) {
        final Digest block = blocks.missing(tip);
        final List<Block> path = blocks.path(tip);
        final List<Digest> frames = path == null ? List.of() : framesOf(path);
        if (block == null && frames.isEmpty()) {
            return false;
        }
        if (wantedFrames.size() + wantedBlocks.size() > WANTED_LIMIT) {
            wantedFrames.clear();
            wantedBlocks.clear();
        }
        wantedFrames.addAll(frames);
        if (block != null) {
            wantedBlocks.add(block);
        }
        host.send(from, new Want(block == null ? Ballot.NONE : block, frames));
        return true;
    }

    /** Returns whether this member has requested a frame, and not received it yet. */
    boolean isFrameWanted(final Digest id) {
        return wantedFrames.contains(id);
    }

    /** Notes that a frame has arrived. Returns whether this member has requested it. */
    boolean receiveFrame(final Digest id) {
        return wantedFrames.remove(id);
    }

    /** Notes that a block has arrived. Returns whether this member has requested it. */
    boolean receiveBlock(final Digest id) {
        return wantedBlocks.remove(id);
    }

    void answer(final Digest to, final Want want) {
        final Block block = blocks.get(want.block());
        if (block != null) {
            host.send(to, new Found(block));
        }
        for (final Digest id : want.frames()) {
            final CommandFrame frame = pool.get(id);
            if (frame != null) {
                host.send(to, new Commands(frame));
            }
        }
    }
}
