package io.venation.hashing;

import static io.venation.hashing.Blake3ScalarKernel.BLOCK_LENGTH;
import static io.venation.hashing.Blake3ScalarKernel.CHUNKS_PER_FRAME;
import static io.venation.hashing.Blake3ScalarKernel.CHUNK_LENGTH;
import static io.venation.hashing.Blake3ScalarKernel.VALUE_LENGTH;

import java.lang.foreign.Arena;

/**
 * Defines the BLAKE3 tree of a frame that ends in zeroes. A node over zero chunks depends only on its place in the tree. So a tree starts as
 * a copy of that of the zero frame, and a kernel computes only the nodes over the payload.
 *
 * <pre>
 *   nodes 0..11   chunks
 *   nodes 12..17  parents of two chunks
 *   nodes 18..20  parents of four chunks. The parent of 18 and 19 replaces 19, so that it is next to 20
 * </pre>
 *
 * <p>Only for the hash without a key. Any thread. Allocates nothing.
 */
final class Blake3PaddedTree {
    static final int PAIRS_OFFSET = CHUNKS_PER_FRAME * VALUE_LENGTH;
    static final int FOURS_OFFSET = PAIRS_OFFSET + CHUNKS_PER_FRAME / 2 * VALUE_LENGTH;
    static final int ROOT_BLOCK_OFFSET = FOURS_OFFSET + VALUE_LENGTH;
    static final int LENGTH = ROOT_BLOCK_OFFSET + BLOCK_LENGTH;

    private Blake3PaddedTree() {}

    /** Writes the tree of the zero frame, {@link #LENGTH} bytes. */
    static void reset(final long tree) {
        Memory.copy(Zero.TREE, tree, LENGTH);
    }

    /** Returns the number of chunks that contain payload. */
    static int chunkCount(final int payloadLength) {
        return Math.ceilDiv(payloadLength, CHUNK_LENGTH);
    }

    /** Computes the digest of one frame with the scalar kernel. {@code tree} is scratch memory of {@link #LENGTH} bytes. */
    static void digest(final long frame, final int payloadLength, final long iv, final long tree, final long digest) {
        final int chunkCount = chunkCount(payloadLength);
        if (chunkCount < CHUNKS_PER_FRAME) {
            reset(tree);
        }
        hashNodes(frame, chunkCount, iv, tree);
        Blake3ScalarKernel.parents(tree + FOURS_OFFSET, 1, iv, 0, tree + ROOT_BLOCK_OFFSET);
        Blake3ScalarKernel.parents(tree + ROOT_BLOCK_OFFSET, 1, iv, Blake3ScalarKernel.ROOT, digest);
    }

    private static void hashNodes(final long frame, final int chunkCount, final long iv, final long tree) {
        Blake3ScalarKernel.chunks(frame, chunkCount, 0, iv, 0, tree);
        Blake3ScalarKernel.parents(tree, Math.ceilDiv(chunkCount, 2), iv, 0, tree + PAIRS_OFFSET);
        Blake3ScalarKernel.parents(tree + PAIRS_OFFSET, Math.ceilDiv(chunkCount, 4), iv, 0, tree + FOURS_OFFSET);
    }

    /** Computes the tree of the zero frame at its first use. */
    private static final class Zero {
        static final long TREE = Arena.global().allocate(LENGTH, BLOCK_LENGTH).address();

        static {
            try (Arena arena = Arena.ofConfined()) {
                final long iv = arena.allocate(VALUE_LENGTH).address();
                Blake3ScalarKernel.putIv(iv);
                hashNodes(arena.allocate(FrameKernels.FRAME_LENGTH).address(), CHUNKS_PER_FRAME, iv, TREE);
            }
        }
    }
}
