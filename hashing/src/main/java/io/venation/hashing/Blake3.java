package io.venation.hashing;

import static io.venation.hashing.Blake3ScalarKernel.BLOCK_LENGTH;
import static io.venation.hashing.Blake3ScalarKernel.CHUNK_END;
import static io.venation.hashing.Blake3ScalarKernel.CHUNK_LENGTH;
import static io.venation.hashing.Blake3ScalarKernel.CHUNK_START;
import static io.venation.hashing.Blake3ScalarKernel.PARENT;
import static io.venation.hashing.Blake3ScalarKernel.ROOT;
import static io.venation.hashing.Blake3ScalarKernel.VALUE_LENGTH;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Computes BLAKE3 of messages of any length: plain hash, keyed hash, key derivation and extended output.
 *
 * <pre>
 *   update ──► stage (64 chunks) ──► subtree: chunks, then parents level by level, in parallel ──┐
 *         └──► off-heap input longer than the stage: up to 512 chunks at once ───────────────────┴──► stack ──► root
 * </pre>
 *
 * <p>The stage is a buffer for input. The stack contains one chaining value for each 1 in the binary number of absorbed
 * chunks. The last 1..65,536 bytes stay in the stage until {@code digest} is called. {@code digest} does not change the
 * state, so the caller may append more input after it.
 *
 * <p><b>Constant time.</b> No branch and no memory address depends on a byte of the key or of the input. Only the
 * lengths of the input and of its pieces matter. If an output authenticates something, compare it with {@link
 * java.security.MessageDigest#isEqual}, not with {@link java.util.Arrays#equals(byte[], byte[])}. {@link FrameKernels}
 * describes the tests.
 *
 * <p>One thread. The first input of more than 1,024 bytes allocates the stage. Nothing else is allocated after construction,
 * except by {@code updateParallel}, and except for one short-lived view per {@link #update(ByteBuffer)} of a direct buffer.
 *
 * @see <a href="https://github.com/BLAKE3-team/BLAKE3-specs/blob/master/blake3.pdf">BLAKE3 paper</a>
 */
public final class Blake3 {
    /** Bytes of a key. */
    public static final int KEY_LENGTH = 32;

    /** Bytes of the hash. {@code digest} can return more (extended output). */
    public static final int HASH_LENGTH = 32;

    private static final int STAGE_CHUNKS = 64;
    private static final int STAGE_LENGTH = STAGE_CHUNKS * CHUNK_LENGTH;
    private static final int SUBTREE_CHUNKS = ParallelSubtrees.CHUNKS;
    private static final int SUBTREE_LENGTH = ParallelSubtrees.LENGTH;

    /** A message has at most 2^64 bytes, which are 2^54 chunks. */
    private static final int STACK_DEPTH_MAX = 54;

    private static final long SCRATCH_LENGTH = (STACK_DEPTH_MAX + 2L) * VALUE_LENGTH + 2L * BLOCK_LENGTH;

    private final FrameKernels kernels;
    private final int flags;
    private final MemorySegment scratch = Memory.allocate(SCRATCH_LENGTH + CHUNK_LENGTH);
    private final long stack = scratch.address();
    private final long keyWords = stack + (long) STACK_DEPTH_MAX * VALUE_LENGTH;
    private final long rootValue = keyWords + VALUE_LENGTH;
    private final long rootBlock = rootValue + VALUE_LENGTH;
    private final long outputBlock = rootBlock + BLOCK_LENGTH;

    /** Has room for one chunk until the input is longer. */
    private MemorySegment stage = scratch.asSlice(SCRATCH_LENGTH);

    private long stageAddress = stage.address();
    /** Chaining values of the stage or of a subtree. 0 while the stage has room for one chunk. */
    private long values;

    private int staged;
    private int stackDepth;
    private long chunksDone;
    private boolean rootReady;
    private int rootBlockLength;
    private int rootFlags;

    private Blake3(final FrameKernels kernels, final byte[] key, final int flags) {
        this.kernels = Objects.requireNonNull(kernels, "kernels");
        this.flags = flags;
        if (key == null) {
            Blake3ScalarKernel.putIv(keyWords);
        } else {
            MemorySegment.copy(key, 0, Memory.ALL, ValueLayout.JAVA_BYTE, keyWords, KEY_LENGTH);
        }
    }

    /**
     * Creates a hasher for the plain hash. It uses the kernels that {@link Kernels#select()} chooses.
     *
     * @return a hasher.
     */
    public static Blake3 hasher() {
        return hasher(Kernels.select());
    }

    /**
     * Creates a hasher for the plain hash.
     *
     * @param kernels kernels that only this hasher uses.
     * @return a hasher.
     */
    public static Blake3 hasher(final FrameKernels kernels) {
        return new Blake3(kernels, null, 0);
    }

    /**
     * Creates a hasher for the keyed hash. It uses the kernels that {@link Kernels#select()} chooses.
     *
     * @param key 32 bytes.
     * @return a hasher.
     */
    public static Blake3 keyed(final byte[] key) {
        return keyed(Kernels.select(), key);
    }

    /**
     * Creates a hasher for the keyed hash.
     *
     * @param kernels kernels that only this hasher uses.
     * @param key     32 bytes.
     * @return a hasher.
     */
    public static Blake3 keyed(final FrameKernels kernels, final byte[] key) {
        Objects.requireNonNull(key, "key");
        if (key.length != KEY_LENGTH) {
            throw new IllegalArgumentException("key.length=" + key.length + ": must be " + KEY_LENGTH);
        }
        return new Blake3(kernels, key, Blake3ScalarKernel.KEYED_HASH);
    }

    /**
     * Creates a hasher that derives keys. It uses the kernels that {@link Kernels#select()} chooses.
     *
     * @param context hard-coded, globally unique string that describes the purpose of the key.
     * @return a hasher. Its input is the key material, and its output is the derived key.
     */
    public static Blake3 deriveKey(final String context) {
        return deriveKey(Kernels.select(), context);
    }

    /**
     * Creates a hasher that derives keys.
     *
     * @param kernels kernels that only this hasher uses.
     * @param context hard-coded, globally unique string that describes the purpose of the key. It is hashed
     *                as UTF-8.
     * @return a hasher. Its input is the key material, and its output is the derived key.
     */
    public static Blake3 deriveKey(final FrameKernels kernels, final String context) {
        Objects.requireNonNull(context, "context");
        final byte[] bytes = context.getBytes(StandardCharsets.UTF_8);
        final Blake3 contextHasher = new Blake3(kernels, null, Blake3ScalarKernel.DERIVE_KEY_CONTEXT);
        contextHasher.update(bytes, 0, bytes.length);
        return new Blake3(kernels, contextHasher.digest(), Blake3ScalarKernel.DERIVE_KEY_MATERIAL);
    }

    /** Removes all input. The key and the mode stay. */
    public void reset() {
        staged = 0;
        stackDepth = 0;
        chunksDone = 0;
        rootReady = false;
    }

    /**
     * Appends bytes to the input.
     *
     * @param source array.
     * @param offset index of the first byte.
     * @param length number of bytes, ≥ 0.
     */
    public void update(final byte[] source, final int offset, final int length) {
        checkRange(offset, length, source, "source");
        for (int done = 0; done < length; ) {
            final int step = makeRoom(length - done);
            MemorySegment.copy(source, offset + done, stage, ValueLayout.JAVA_BYTE, staged, step);
            staged += step;
            done += step;
        }
    }

    /**
     * Appends the remaining bytes of a buffer, and moves its position to its limit. A direct buffer is read in place,
     * without a copy.
     *
     * @param source buffer with any byte order.
     */
    public void update(final ByteBuffer source) {
        Objects.requireNonNull(source, "source");
        if (source.hasArray()) {
            update(source.array(), source.arrayOffset() + source.position(), source.remaining());
        } else {
            update(MemorySegment.ofBuffer(source));
        }
        source.position(source.limit());
    }

    /**
     * Appends the bytes of a segment. An off-heap segment is read in place, without a copy. Do not close it, or
     * truncate a file that is mapped to it, before this method returns.
     *
     * @param source segment of any length, on or off the heap.
     */
    public void update(final MemorySegment source) {
        Objects.requireNonNull(source, "source");
        final long length = source.byteSize();
        if (source.isNative()) {
            update(FrameHasher.checkedAddress(source, "source"), length);
            Reference.reachabilityFence(source);
            return;
        }
        for (long done = 0; done < length; ) {
            final int step = makeRoom(length - done);
            MemorySegment.copy(source, done, stage, staged, step);
            staged += step;
            done += step;
        }
    }

    /** Provides input that several threads can read at any position, such as a file. */
    @FunctionalInterface
    public interface Source {
        /**
         * Reads bytes. Called by several threads at the same time.
         *
         * @param position index of the first byte.
         * @param target   off-heap segment. The method must fill it completely.
         * @throws IOException if the segment cannot be filled.
         */
        void read(long position, MemorySegment target) throws IOException;
    }

    /**
     * Appends bytes that several threads read and hash. Each thread takes the next subtree of 512 KiB, and reads it
     * into its own buffer, so that it is in the cache while it is hashed.
     *
     * <p>After an exception, the state of this hasher is undefined.
     *
     * @param source  provides the bytes.
     * @param length  number of bytes, ≥ 0.
     * @param threads number of threads, ≥ 1, including the caller.
     * @throws IOException if the source throws it.
     */
    public void updateParallel(final Source source, final long length, final int threads) throws IOException {
        Objects.requireNonNull(source, "source");
        FrameHasher.checkNotNegative(length, "length");
        if (threads < 1) {
            throw new IllegalArgumentException("threads=" + threads + ": must be at least 1");
        }
        final MemorySegment ends = Memory.allocate(Math.min(length, SUBTREE_LENGTH));
        final long head = Math.min(length, Math.floorMod(-(chunksDone * CHUNK_LENGTH + staged), SUBTREE_LENGTH));
        final long subtreeCount = Math.max(0, (length - head - 1) / SUBTREE_LENGTH);
        updateEnd(source, 0, ends.asSlice(0, head));
        if (subtreeCount > 0) {
            makeRoom(SUBTREE_LENGTH);
            final MemorySegment subtreeValues = new ParallelSubtrees(
                            source, head, subtreeCount, chunksDone, keyWords, flags)
                    .run(kernels, (int) Math.min(threads, subtreeCount));
            for (long i = 0; i < subtreeCount; i++) {
                push(subtreeValues.address() + i * VALUE_LENGTH, SUBTREE_CHUNKS);
            }
            Reference.reachabilityFence(subtreeValues);
        }
        final long done = head + subtreeCount * SUBTREE_LENGTH;
        updateEnd(source, done, ends.asSlice(0, length - done));
    }

    private void updateEnd(final Source source, final long position, final MemorySegment end) throws IOException {
        if (end.byteSize() > 0) {
            source.read(position, end);
            update(end);
        }
    }

    /**
     * Writes the first bytes of the output. The state does not change.
     *
     * @param out    array.
     * @param offset index of the first byte to write.
     * @param length number of bytes, ≥ 0: {@link #HASH_LENGTH} for the hash, more for extended output.
     */
    public void digest(final byte[] out, final int offset, final int length) {
        digest(0, out, offset, length);
    }

    /**
     * Writes a part of the extended output. The state does not change.
     *
     * @param position index of the first byte in the output, ≥ 0. The index of the last byte must be below 2^63.
     * @param out      array.
     * @param offset   index of the first byte to write.
     * @param length   number of bytes, ≥ 0.
     */
    public void digest(final long position, final byte[] out, final int offset, final int length) {
        checkRange(offset, length, out, "out");
        FrameHasher.checkNotNegative(position, "position");
        if (position > Long.MAX_VALUE - length) {
            throw new IllegalArgumentException(
                    "position=" + position + ": must be at most " + (Long.MAX_VALUE - length));
        }
        prepareRoot();
        for (int done = 0; done < length; ) {
            final long block = (position + done) / BLOCK_LENGTH;
            final int blockOffset = (int) ((position + done) % BLOCK_LENGTH);
            final int step = Math.min(length - done, BLOCK_LENGTH - blockOffset);
            kernels.blake3Compress(rootValue, rootBlock, rootBlockLength, block, rootFlags, outputBlock);
            MemorySegment.copy(Memory.ALL, ValueLayout.JAVA_BYTE, outputBlock + blockOffset, out, offset + done, step);
            done += step;
        }
        Reference.reachabilityFence(this);
    }

    /**
     * Returns the hash. The state does not change.
     *
     * @return a new array of 32 bytes.
     */
    public byte[] digest() {
        final byte[] hash = new byte[HASH_LENGTH];
        digest(hash, 0, HASH_LENGTH);
        return hash;
    }

    /**
     * Checks a range of an array.
     *
     * @param offset index of the first byte.
     * @param length number of bytes.
     * @param array  the array.
     * @param name   its name in error messages.
     */
    static void checkRange(final int offset, final int length, final byte[] array, final String name) {
        Objects.requireNonNull(array, name);
        if (offset < 0 || length < 0 || offset > array.length - length) {
            throw new IndexOutOfBoundsException(
                    "offset=" + offset + " length=" + length + ": not within " + name + ".length=" + array.length);
        }
    }

    private void update(final long address, final long length) {
        for (long done = 0; done < length; ) {
            final long left = length - done;
            final int step = makeRoom(left);
            if (staged == 0 && left > STAGE_LENGTH) {
                final long chunkCount = subtreeChunks(left);
                ParallelSubtrees.hash(kernels, address + done, chunkCount, chunksDone, keyWords, flags, values);
                push(values, chunkCount);
                done += chunkCount * CHUNK_LENGTH;
            } else {
                Memory.copy(address + done, stageAddress + staged, step);
                staged += step;
                done += step;
            }
        }
        Reference.reachabilityFence(this);
    }

    /**
     * Prepares the stage for more input: absorbs it if it is full. Returns the number of input bytes that fit into the
     * stage.
     */
    private int makeRoom(final long length) {
        rootReady = false;
        if (values == 0 && length > CHUNK_LENGTH - staged) {
            allocateStage();
        }
        if (staged == STAGE_LENGTH) {
            absorbStage();
        }
        return (int) Math.min(length, STAGE_LENGTH - staged);
    }

    private void allocateStage() {
        final MemorySegment large = Memory.allocate(STAGE_LENGTH + ParallelSubtrees.VALUES_LENGTH);
        MemorySegment.copy(stage, 0, large, 0, staged);
        stage = large;
        stageAddress = large.address();
        values = stageAddress + STAGE_LENGTH;
    }

    private void absorbStage() {
        ParallelSubtrees.hash(kernels, stageAddress, STAGE_CHUNKS, chunksDone, keyWords, flags, values);
        push(values, STAGE_CHUNKS);
        staged = 0;
        Reference.reachabilityFence(this);
    }

    /**
     * Returns the number of chunks of the largest subtree that starts at the current position, ends before the input
     * ends, and fits into the scratch memory.
     */
    private long subtreeChunks(final long length) {
        final long fitting = Long.highestOneBit((length - 1) / CHUNK_LENGTH);
        final long aligned = chunksDone == 0 ? SUBTREE_CHUNKS : Long.lowestOneBit(chunksDone);
        return Math.min(SUBTREE_CHUNKS, Math.min(fitting, aligned));
    }

    /**
     * Pushes the value of a subtree to the stack, and joins all subtrees that are now complete. None of them is the
     * root, because more input follows.
     */
    private void push(final long value, final long chunkCount) {
        Memory.copy(value, stack + (long) stackDepth * VALUE_LENGTH, VALUE_LENGTH);
        stackDepth++;
        chunksDone += chunkCount;
        for (long total = chunksDone / chunkCount; (total & 1) == 0; total >>= 1) {
            stackDepth--;
            final long left = stack + (stackDepth - 1L) * VALUE_LENGTH;
            Blake3ScalarKernel.parents(left, 1, keyWords, flags, left);
        }
    }

    /** Computes the root node from the stack and the stage, and changes neither. */
    private void prepareRoot() {
        if (rootReady) {
            return;
        }
        final int chunkCount = Math.max(1, (staged + CHUNK_LENGTH - 1) / CHUNK_LENGTH);
        final int lastOffset = (chunkCount - 1) * CHUNK_LENGTH;
        prepareChunk(stageAddress + lastOffset, staged - lastOffset, chunksDone + chunkCount - 1);
        if (chunkCount > 1 || stackDepth > 0) {
            final long lastValue = values + (chunkCount - 1L) * VALUE_LENGTH;
            kernels.blake3Chunks(stageAddress, chunkCount - 1L, chunksDone, keyWords, flags, values);
            kernels.blake3Compress(
                    rootValue, rootBlock, rootBlockLength, chunksDone + chunkCount - 1, rootFlags, outputBlock);
            Memory.copy(outputBlock, lastValue, VALUE_LENGTH);
            prepareParent(chunkCount);
        }
        rootFlags |= ROOT;
        rootReady = true;
    }

    /** Compresses all blocks of a chunk except the last one, which becomes the root block. */
    private void prepareChunk(final long address, final int length, final long counter) {
        Memory.copy(keyWords, rootValue, VALUE_LENGTH);
        int blockFlags = flags | CHUNK_START;
        int offset = 0;
        for (; length - offset > BLOCK_LENGTH; offset += BLOCK_LENGTH) {
            kernels.blake3Compress(rootValue, address + offset, BLOCK_LENGTH, counter, blockFlags, outputBlock);
            Memory.copy(outputBlock, rootValue, VALUE_LENGTH);
            blockFlags = flags;
        }
        rootBlockLength = length - offset;
        rootFlags = blockFlags | CHUNK_END;
        Memory.copy(address + offset, rootBlock, rootBlockLength);
        Memory.fill(rootBlock + rootBlockLength, BLOCK_LENGTH - (long) rootBlockLength, (byte) 0);
    }

    /** Joins the chunk values of the stage, then the values on the stack. The last pair becomes the root block. */
    private void prepareParent(final int chunkCount) {
        int count = chunkCount;
        while (count > 2 || (count == 2 && stackDepth > 0)) {
            final int parentCount = count / 2;
            kernels.blake3Parents(values, parentCount, keyWords, flags, values);
            if ((count & 1) != 0) {
                Memory.copy(
                        values + (count - 1L) * VALUE_LENGTH, values + (long) parentCount * VALUE_LENGTH, VALUE_LENGTH);
            }
            count -= parentCount;
        }
        if (stackDepth == 0) {
            Memory.copy(values, rootBlock, BLOCK_LENGTH);
        } else {
            for (int depth = stackDepth - 1; depth >= 0; depth--) {
                Memory.copy(stack + (long) depth * VALUE_LENGTH, rootBlock, VALUE_LENGTH);
                Memory.copy(values, rootBlock + VALUE_LENGTH, VALUE_LENGTH);
                if (depth > 0) {
                    Blake3ScalarKernel.parents(rootBlock, 1, keyWords, flags, values);
                }
            }
        }
        Memory.copy(keyWords, rootValue, VALUE_LENGTH);
        rootBlockLength = BLOCK_LENGTH;
        rootFlags = flags | PARENT;
    }
}
