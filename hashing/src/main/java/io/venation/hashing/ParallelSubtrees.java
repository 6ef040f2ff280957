package io.venation.hashing;

import static io.venation.hashing.Blake3ScalarKernel.CHUNK_LENGTH;
import static io.venation.hashing.Blake3ScalarKernel.VALUE_LENGTH;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Computes the chaining values of BLAKE3 subtrees with several threads. Each thread takes the next subtree until all
 * are done.
 */
final class ParallelSubtrees {
    /** Chunks of a subtree. */
    static final int CHUNKS = 512;
    /** Bytes of a subtree. */
    static final int LENGTH = CHUNKS * CHUNK_LENGTH;
    /** Bytes of scratch memory that {@link #hash} needs. */
    static final long VALUES_LENGTH = (long) CHUNKS * VALUE_LENGTH;

    private final Blake3.Source input;
    private final long start;
    private final long count;
    private final long firstCounter;
    private final long keyWords;
    private final int flags;
    private final MemorySegment values;
    private final AtomicLong next = new AtomicLong();

    /**
     * Prepares the work.
     *
     * @param input        provides the bytes.
     * @param start        position of the first subtree in {@code input}.
     * @param count        number of subtrees.
     * @param firstCounter index of the first chunk in the message.
     * @param keyWords     address of the key or of the initialisation vector.
     * @param flags        of the hash mode.
     */
    ParallelSubtrees(
            final Blake3.Source input,
            final long start,
            final long count,
            final long firstCounter,
            final long keyWords,
            final int flags) {
        this.input = input;
        this.start = start;
        this.count = count;
        this.firstCounter = firstCounter;
        this.keyWords = keyWords;
        this.flags = flags;
        values = Memory.allocate(count * VALUE_LENGTH);
    }

    /**
     * Computes the chaining value of one subtree and writes it to the start of {@code values}.
     *
     * @param chunkCount a power of two, at most {@link #CHUNKS}.
     * @param counter    index of the first chunk in the message.
     */
    static void hash(
            final FrameKernels kernels,
            final long address,
            final long chunkCount,
            final long counter,
            final long keyWords,
            final int flags,
            final long values) {
        kernels.blake3Chunks(address, chunkCount, counter, keyWords, flags, values);
        for (long parentCount = chunkCount / 2; parentCount > 0; parentCount /= 2) {
            kernels.blake3Parents(values, parentCount, keyWords, flags, values);
        }
    }

    /**
     * Runs the work on the calling thread and on {@code threads - 1} others.
     *
     * @param kernels of the calling thread.
     * @return the chaining values, in order.
     * @throws IOException if the input throws it.
     */
    MemorySegment run(final FrameKernels kernels, final int threads) throws IOException {
        final Throwable[] failures = new Throwable[threads];
        final Thread[] workers = new Thread[threads - 1];
        for (int i = 0; i < workers.length; i++) {
            final int worker = i + 1;
            final FrameKernels workerKernels =
                    Kernels.select(kernels.mechanism().label());
            workers[i] = Thread.ofPlatform()
                    .name("blake3-" + worker)
                    .daemon()
                    .start(() -> failures[worker] = work(workerKernels));
        }
        failures[0] = work(kernels);
        joinAll(workers);
        for (final Throwable failure : failures) {
            if (failure instanceof final IOException e) {
                throw e;
            }
            if (failure != null) {
                throw new IllegalStateException("a hashing thread failed", failure);
            }
        }
        return values;
    }

    private Throwable work(final FrameKernels kernels) {
        try {
            final MemorySegment room = Memory.allocate(LENGTH);
            final MemorySegment scratch = Memory.allocate(VALUES_LENGTH);
            for (long i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                final long counter = firstCounter + i * CHUNKS;
                input.read(start + i * LENGTH, room);
                hash(kernels, room.address(), CHUNKS, counter, keyWords, flags, scratch.address());
                Memory.copy(scratch.address(), values.address() + i * VALUE_LENGTH, VALUE_LENGTH);
            }
            Reference.reachabilityFence(scratch);
            Reference.reachabilityFence(room);
            return null;
        } catch (final Throwable failure) {
            next.set(count);
            return failure;
        }
    }

    /**
     * Waits for the threads, even if this thread is interrupted, because they read the caller's memory. Restores the
     * interrupt afterwards.
     */
    private static void joinAll(final Thread[] workers) {
        boolean interrupted = false;
        for (final Thread worker : workers) {
            while (worker.isAlive()) {
                try {
                    worker.join();
                } catch (final InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
