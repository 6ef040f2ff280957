package io.venation.host.internal.store;

import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The frames that a process offers to the network, until they are durable. Thread-safe. */
final class OfferedFrames {
    /** Most frames at a time. */
    static final int LIMIT = 2_048;

    /** A frame, and how many results need it. */
    private record Offered(byte[] bytes, int count) {}

    private final Map<Digest, Offered> frames = new ConcurrentHashMap<>();
    private final Semaphore room = new Semaphore(LIMIT);
    private final AtomicLong sentCount = new AtomicLong();

    /** Keeps frames until a result is complete. Waits if there are too many. If nothing becomes free for a long time, the result fails. */
    boolean add(final Map<Digest, byte[]> added, final CompletableFuture<?> result) {
        if (!acquire(room, added.size())) {
            result.completeExceptionally(
                    new IOException("the node does not answer, or the disks of the others are too slow. Try again"));
            return false;
        }
        added.forEach((digest, bytes) ->
                frames.merge(digest, new Offered(bytes, 1), (old, same) -> new Offered(bytes, old.count + 1)));
        result.whenComplete((done, error) -> {
            added.keySet()
                    .forEach(digest -> frames.computeIfPresent(
                            digest, (key, old) -> old.count == 1 ? null : new Offered(old.bytes, old.count - 1)));
            room.release(added.size());
        });
        return true;
    }

    /** Returns how often {@link #get} has found a frame. */
    long sentCount() {
        return sentCount.get();
    }

    /** Returns a frame for a node that lacks it, or null. */
    byte[] get(final Digest frame) {
        final Offered found = frames.get(frame);
        if (found == null) {
            return null;
        }
        sentCount.incrementAndGet();
        return found.bytes;
    }

    /** Waits for space. Returns false if nothing becomes free for a long time. */
    static boolean acquire(final Semaphore room, final int count) {
        try {
            return room.tryAcquire(count, StoreAccess.SILENCE_MS, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
