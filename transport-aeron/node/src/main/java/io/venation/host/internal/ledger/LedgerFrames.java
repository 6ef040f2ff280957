package io.venation.host.internal.ledger;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.host.internal.cluster.ClusterCodec;
import io.venation.host.internal.connection.NodeCounters;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.internal.codec.cluster.FrameEncoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Exchanges the frames of the ledger's states with other nodes. */
final class LedgerFrames implements AutoCloseable {
    private final BiConsumer<Digest, byte[]> output;
    private final NodeThread thread;
    private final NodeCounters counters;
    private final Supplier<FrameSource> store;
    /** For reads. Its lock lets one thread after the other wait. */
    private final PeerFrames read;

    private final PeerFrames copied;
    private final RequestedFrames source;

    /**
     * Creates an object that requests nothing yet.
     *
     * @param output  sends messages to other nodes.
     * @param thread  of the ledger.
     * @param store   returns the store of the ledger. Only the thread of the ledger uses it.
     * @param sources returns the nodes that may have frames, the best one first.
     * @param counters of the node.
     */
    LedgerFrames(
            final BiConsumer<Digest, byte[]> output,
            final NodeThread thread,
            final Supplier<FrameSource> store,
            final Supplier<List<Digest>> sources,
            final NodeCounters counters) {
        this.counters = counters;
        this.output = output;
        this.thread = thread;
        this.store = store;
        read = new PeerFrames(sources, output, counters);
        copied = new PeerFrames(sources, output, counters);
        source = new RequestedFrames(copied);
    }

    /** Returns the frames of other nodes, for the thread of the ledger. */
    FrameSource others() {
        return source;
    }

    /** Receives an answer. Any thread. */
    void onFrame(final Digest from, final Digest digest, final byte... frame) {
        read.onFrame(from, digest, frame);
        copied.onFrame(from, digest, frame);
    }

    /** Returns a frame of a state. If this node does not have it, asks others. Returns null if no node has it. */
    byte[] frame(final Digest digest) {
        final byte[] own = own(digest);
        if (own != null) {
            return own;
        }
        synchronized (read) {
            return frame(digest, read);
        }
    }

    /** Returns a frame of a state that this node has, or null. */
    byte[] own(final Digest digest) {
        return thread.call(() -> frame(digest, store.get())).join();
    }

    private static byte[] frame(final Digest digest, final FrameSource source) {
        try (Arena arena = Arena.ofConfined()) {
            final long address =
                    arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();
            digest.write(address);
            final long found = source.get(address);
            if (found == FrameSource.NOT_FOUND) {
                return null;
            }
            final byte[] frame = new byte[LatticeFrame.LENGTH];
            OffHeap.get(found, frame, 0, frame.length);
            return frame;
        }
    }

    /** Answers a request of another node. Call this method on the thread of the ledger. */
    void send(final Digest to, final byte... digests) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment digest = arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES);
            for (int offset = 0; offset < digests.length; offset += ReceiptLayout.DIGEST_LENGTH) {
                OffHeap.put(digest.address(), digests, offset, ReceiptLayout.DIGEST_LENGTH);
                final long address = store.get().get(digest.address());
                final byte[] frame = new byte[address == FrameSource.NOT_FOUND ? 0 : LatticeFrame.LENGTH];
                OffHeap.get(address, frame, 0, frame.length);
                counters.sentFrames.add(frame.length / LatticeFrame.LENGTH);
                final int start = offset;
                output.accept(
                        to,
                        ClusterCodec.encode((buffer, header) -> new FrameEncoder()
                                .wrapAndApplyHeader(buffer, 0, header)
                                .putDigest(digests, start, ReceiptLayout.DIGEST_LENGTH)
                                .putFrame(frame, 0, frame.length)));
            }
        }
    }

    @Override
    public void close() {
        source.close();
    }
}
