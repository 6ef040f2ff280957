package io.venation.host.internal.ledger;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Provides the frames of a source that waits, without waiting itself. The first call only requests the frames. A later call
 * returns those that have arrived, and the next one can request others.
 *
 * <p>One thread. Another one waits.
 */
final class RequestedFrames implements FrameSource, AutoCloseable {
    private final FrameSource source;
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
    private final Arena arena = Arena.ofAuto();
    private final long buffer = arena.allocate(LatticeFrame.LENGTH, Long.BYTES).address();
    /** The frames of the last request, or null if they were returned. */
    private CompletableFuture<Map<Digest, byte[]>> request;

    /**
     * Creates a source.
     *
     * @param source only the other thread uses it.
     */
    RequestedFrames(final FrameSource source) {
        this.source = source;
    }

    @Override
    public long get(final long digest) {
        final long[] found = {NOT_FOUND};
        fetch(digest, 1, (index, frame) -> found[0] = frame);
        return found[0];
    }

    @Override
    public void fetch(final long digests, final int count, final Sink sink) {
        final List<Digest> wanted = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            wanted.add(Digest.read(digests + (long) i * ReceiptLayout.DIGEST_LENGTH));
        }
        if (request == null) {
            request = CompletableFuture.supplyAsync(() -> load(wanted), thread);
        } else if (request.isDone()) {
            final Map<Digest, byte[]> frames = request.join();
            request = null;
            for (int i = 0; i < count; i++) {
                final byte[] frame = frames.get(wanted.get(i));
                if (frame != null) {
                    OffHeap.put(buffer, frame, 0, frame.length);
                    sink.onFrame(i, buffer);
                }
            }
        }
        Reference.reachabilityFence(arena);
    }

    private Map<Digest, byte[]> load(final List<Digest> wanted) {
        final Map<Digest, byte[]> frames = new HashMap<>();
        try (Arena confined = Arena.ofConfined()) {
            final long digests = confined.allocate((long) wanted.size() * ReceiptLayout.DIGEST_LENGTH, Long.BYTES)
                    .address();
            for (int i = 0; i < wanted.size(); i++) {
                wanted.get(i).write(digests + (long) i * ReceiptLayout.DIGEST_LENGTH);
            }
            source.fetch(digests, wanted.size(), (index, frame) -> {
                final byte[] copy = new byte[LatticeFrame.LENGTH];
                OffHeap.get(frame, copy, 0, copy.length);
                frames.put(wanted.get(index), copy);
            });
        }
        return frames;
    }

    @Override
    public void close() {
        thread.shutdownNow();
        thread.close();
    }
}
