package io.venation.cli.internal.http;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.internal.DigestSet;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * Provides the frames of a function that any thread may call. A {@link #fetch} requests all its frames at the same time,
 * because each request can take a round trip. A frame is valid until the next call.
 *
 * <p>One thread.
 */
final class GatewayFrames implements FrameSource {
    private final Function<Digest, byte[]> frames;
    private final MemorySegment memory = Arena.ofAuto().allocate(LatticeFrame.LENGTH, 64);

    /** Creates a source. The function returns the 12,288 bytes of a frame, or null if it is missing. */
    GatewayFrames(final Function<Digest, byte[]> frames) {
        this.frames = frames;
    }

    @Override
    public long get(final long digest) {
        return copy(frames.apply(Digest.read(digest)));
    }

    private long copy(final byte[] frame) {
        if (frame == null) {
            return NOT_FOUND;
        }
        OffHeap.put(memory.address(), frame, 0, LatticeFrame.LENGTH);
        return memory.address();
    }

    @Override
    public boolean keepsFrames() {
        return false;
    }

    @Override
    public void fetch(final long digests, final int count, final Sink sink) {
        if (count == 1) {
            FrameSource.super.fetch(digests, count, sink);
            return;
        }
        final List<CompletableFuture<byte[]>> requests = new ArrayList<>(count);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) { // waits for all requests
            for (int i = 0; i < count; i++) {
                final Digest digest = Digest.read(digests + (long) i * DigestSet.DIGEST_LENGTH);
                requests.add(CompletableFuture.supplyAsync(() -> frames.apply(digest), threads));
            }
        }
        for (int i = 0; i < count; i++) {
            final long frame = copy(result(requests.get(i)));
            if (frame != NOT_FOUND) {
                sink.onFrame(i, frame);
            }
        }
    }

    private static byte[] result(final CompletableFuture<byte[]> request) {
        try {
            return request.join();
        } catch (final CompletionException e) {
            throw e.getCause() instanceof final RuntimeException cause ? cause : e;
        }
    }
}
