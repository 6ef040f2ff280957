package io.venation.hashing;

import static io.venation.hashing.Blake3ScalarKernel.BLOCK_LENGTH;
import static io.venation.hashing.Blake3ScalarKernel.CHUNKS_PER_FRAME;
import static io.venation.hashing.Blake3ScalarKernel.CHUNK_END;
import static io.venation.hashing.Blake3ScalarKernel.CHUNK_LENGTH;
import static io.venation.hashing.Blake3ScalarKernel.CHUNK_START;
import static io.venation.hashing.Blake3ScalarKernel.PARENT;
import static io.venation.hashing.Blake3ScalarKernel.ROOT;
import static io.venation.hashing.Blake3ScalarKernel.VALUE_LENGTH;
import static io.venation.hashing.Memory.ALL;
import static io.venation.hashing.Memory.CHAR;
import static io.venation.hashing.Memory.LONG;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;
import static jdk.incubator.vector.VectorOperators.ROR;
import static jdk.incubator.vector.VectorOperators.XOR;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.LongVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * Computes BLAKE3 on the Vector API, at the preferred vector width. Each lane runs one compression; there are 16, 8 or
 * 4 lanes.
 *
 * <pre>
 *   one frame per lane, for full groups of frames:     one chunk per lane, for the other frames:
 *
 *   frame 0  chunk 0 │ chunk 1 │ … │ chunk 11          chunk 0 │ chunk 1 │ … │ chunk L−1
 *   frame 1  chunk 0 │ chunk 1 │ … │ chunk 11
 *     ⋮         ⋮                                      The values are written to memory as rows of 32 bytes.
 *            pass 0    pass 1        pass 11
 *   Each pass leaves 8 vectors. Without any move, they are one half of a parent's block.
 * </pre>
 *
 * <p>A block of each lane is transposed into 16 vectors. Vector i contains word i of every lane. One thread. Allocates
 * nothing after construction. The caller must keep this object reachable during a call.
 */
final class Blake3VectorKernel {
    private static final VectorSpecies<Integer> SPECIES = IntVector.SPECIES_PREFERRED;
    private static final VectorSpecies<Long> LONGS = LongVector.SPECIES_PREFERRED;
    private static final long LOW_WORD = 0xFFFFFFFFL;

    /** Compressions per pass: 16, 8 or 4. */
    static final int LANES = SPECIES.length();

    /** The largest number of frames in a call of {@link #paddedFrames}. */
    static final int PADDED_LIMIT = 16;

    private static final int VECTOR_LENGTH = SPECIES.vectorByteSize();
    private static final int WORDS_PER_BLOCK = BLOCK_LENGTH / Integer.BYTES;
    private static final int WORDS_PER_VALUE = VALUE_LENGTH / Integer.BYTES;
    private static final int ROUNDS = 7;
    private static final int ROUND_PAIRS = R96PairVectorKernel.STEP_INDICES / ROUNDS;

    /** Below this number of lanes, the scalar kernel is used. A vector pass takes about as long as two scalar ones. */
    private static final int LANES_WORTH_A_PASS = 2;

    /** The same for a call that computes only parents. It must also set up the keys of all lanes. */
    private static final int PARENTS_WORTH_A_PASS = LANES < 16 ? 2 : 3;

    /**
     * If the last frames have more chunks than this, they use one frame per lane. With one chunk per lane, they would
     * need as many passes.
     */
    private static final int CHUNKS_WORTH_A_GROUP = (CHUNKS_PER_FRAME - 1) * LANES;

    /** If payloads have more chunks on average, whole frames are faster, because their parents need no transposition. */
    private static final int PADDED_CHUNKS_LIMIT = 10;

    private static final int[] PERMUTATION = {2, 6, 3, 10, 7, 0, 4, 13, 1, 11, 12, 5, 9, 14, 15, 8};

    /** Offset of the message word in the transposed block, for each of the 7 × 16 uses. */
    private static final char[] ORDER = order();

    /** Selects the lanes 0, L, 1, L + 1 … of a pair of vectors: the first halves, interleaved. */
    private static final IntVector ZIP_LOW = zip(0);

    /** Selects the second halves, interleaved. */
    private static final IntVector ZIP_HIGH = zip(LANES / 2);

    private final MemorySegment scratch = Memory.allocate(
            (2L * WORDS_PER_BLOCK + 2L * WORDS_PER_VALUE + CHUNKS_PER_FRAME * WORDS_PER_VALUE + 2L) * VECTOR_LENGTH
                    + (long) Math.max(LANES, PADDED_LIMIT) * Blake3PaddedTree.LENGTH);
    private final long words = scratch.address();
    private final long halfTransposed = words + (long) WORDS_PER_BLOCK * VECTOR_LENGTH;
    private final long keys = halfTransposed + (long) WORDS_PER_BLOCK * VECTOR_LENGTH;
    private final long state = keys + (long) WORDS_PER_VALUE * VECTOR_LENGTH;
    private final long nodes = state + (long) WORDS_PER_VALUE * VECTOR_LENGTH;
    private final long counters = nodes + (long) CHUNKS_PER_FRAME * WORDS_PER_VALUE * VECTOR_LENGTH;
    private final long rows = counters + 2L * VECTOR_LENGTH;
    private final long[] sources = new long[LANES];
    private final long[] targets = new long[LANES];
    private final R96PairVectorKernel pairs;

    /** Creates a kernel whose compressions also do the steps of the current job of {@code pairs}, if it has one. */
    Blake3VectorKernel(final R96PairVectorKernel pairs) {
        this.pairs = pairs;
    }

    private static char[] order() {
        final char[] order = new char[ROUNDS * WORDS_PER_BLOCK];
        for (int i = 0; i < WORDS_PER_BLOCK; i++) {
            int word = i;
            for (int round = 0; round < ROUNDS; round++) {
                order[round * WORDS_PER_BLOCK + i] = (char) (word * VECTOR_LENGTH);
                word = PERMUTATION[word];
            }
        }
        return order;
    }

    private static IntVector zip(final int first) {
        final int[] lanes = new int[LANES];
        for (int i = 0; i < LANES; i++) {
            lanes[i] = first + i / 2 + (i & 1) * LANES;
        }
        return IntVector.fromArray(SPECIES, lanes, 0);
    }

    /**
     * Computes the digests of frames.
     *
     * @param source       address of the first frame.
     * @param stride       bytes between frame starts.
     * @param count        number of frames.
     * @param keyWords     address of the 8 key words.
     * @param flags        mode flags.
     * @param digests      address of the first digest.
     * @param digestStride bytes between digest starts.
     */
    void frames(
            final long source,
            final long stride,
            final int count,
            final long keyWords,
            final int flags,
            final long digests,
            final long digestStride) {
        broadcastKeys(keyWords);
        for (int i = 0; i < count; i += LANES) {
            final int frameCount = Math.min(LANES, count - i);
            final long first = source + i * stride;
            final long digest = digests + i * digestStride;
            if (frameCount * CHUNKS_PER_FRAME > CHUNKS_WORTH_A_GROUP) {
                group(first, stride, frameCount, flags, digest, digestStride);
            } else {
                rest(first, stride, frameCount, keyWords, flags, digest, digestStride);
            }
        }
    }

    /**
     * Hashes one frame per lane: 12 passes for the chunks, then 6 + 3 + 1 + 1 for the parents. The blocks of the
     * parents are the stored vectors.
     */
    private void group(
            final long source,
            final long stride,
            final int frameCount,
            final int flags,
            final long digests,
            final long digestStride) {
        final int value = WORDS_PER_VALUE * VECTOR_LENGTH;
        for (int chunk = 0; chunk < CHUNKS_PER_FRAME; chunk++) {
            for (int lane = 0; lane < LANES; lane++) {
                sources[lane] = source + Math.min(lane, frameCount - 1) * stride + (long) chunk * CHUNK_LENGTH;
            }
            putCounters(chunk, 0);
            chunkPass(flags, nodes + (long) chunk * value);
        }
        putCounters(0, 0);
        for (int nodeCount = CHUNKS_PER_FRAME / 2; nodeCount >= 3; nodeCount /= 2) {
            for (int i = 0; i < nodeCount; i++) {
                compress(keys, nodes + 2L * i * value, flags | PARENT, nodes + (long) i * value);
            }
        }
        compress(keys, nodes, flags | PARENT, nodes + value);
        compress(keys, nodes + value, flags | PARENT | ROOT, state);
        for (int lane = 0; lane < frameCount; lane++) {
            targets[lane] = digests + lane * digestStride;
        }
        scatter(state, frameCount);
    }

    /** Hashes one chunk per lane, for frames that do not fill a group. */
    private void rest(
            final long source,
            final long stride,
            final int frameCount,
            final long keyWords,
            final int flags,
            final long digests,
            final long digestStride) {
        final int chunkCount = frameCount * CHUNKS_PER_FRAME;
        for (int i = 0; i < chunkCount; i += LANES) {
            final int laneCount = Math.min(LANES, chunkCount - i);
            for (int lane = 0; lane < LANES; lane++) {
                final int index = i + Math.min(lane, laneCount - 1);
                final int chunk = index % CHUNKS_PER_FRAME;
                sources[lane] = source + index / CHUNKS_PER_FRAME * stride + (long) chunk * CHUNK_LENGTH;
                targets[lane] = rows + (long) index * VALUE_LENGTH;
                Memory.putInt(counters + (long) lane * Integer.BYTES, chunk);
                Memory.putInt(counters + VECTOR_LENGTH + (long) lane * Integer.BYTES, 0);
            }
            chunkPass(flags, state);
            scatter(state, laneCount);
        }
        parentRows(rows, 2L * VALUE_LENGTH, chunkCount / 2, keyWords, flags, rows, VALUE_LENGTH);
        parentRows(rows, 2L * VALUE_LENGTH, chunkCount / 4, keyWords, flags, rows, VALUE_LENGTH);
        parentRows(rows, 3L * VALUE_LENGTH, frameCount, keyWords, flags, rows + VALUE_LENGTH, 3L * VALUE_LENGTH);
        parentRows(rows + VALUE_LENGTH, 3L * VALUE_LENGTH, frameCount, keyWords, flags | ROOT, digests, digestStride);
    }

    /**
     * Computes the digests of frames that end in zeroes. Only the nodes over the payloads get a lane ({@link Blake3PaddedTree}). Frame i has
     * the payload length {@code lengths[firstIndex + i]}.
     */
    void paddedFrames(
            final long source,
            final long stride,
            final int count,
            final int[] lengths,
            final int firstIndex,
            final long iv,
            final long digests,
            final long digestStride) {
        int chunkCount = 0;
        for (int i = 0; i < count; i++) {
            chunkCount += Blake3PaddedTree.chunkCount(lengths[firstIndex + i]);
        }
        if (chunkCount > count * PADDED_CHUNKS_LIMIT) {
            frames(source, stride, count, iv, 0, digests, digestStride);
            return;
        }
        if (count == 1 && chunkCount < LANES_WORTH_A_PASS) {
            Blake3PaddedTree.digest(source, lengths[firstIndex], iv, rows, digests);
            return;
        }
        final long treeLength = Blake3PaddedTree.LENGTH;
        final long pairs = rows + Blake3PaddedTree.PAIRS_OFFSET;
        final long fours = rows + Blake3PaddedTree.FOURS_OFFSET;
        final long rootBlocks = rows + Blake3PaddedTree.ROOT_BLOCK_OFFSET;
        for (int i = 0; i < count; i++) {
            Blake3PaddedTree.reset(rows + i * treeLength);
        }
        broadcastKeys(iv);
        payloadNodes(source, stride, count, lengths, firstIndex, CHUNK_LENGTH, rows);
        payloadNodes(rows, treeLength, count, lengths, firstIndex, 2 * CHUNK_LENGTH, pairs);
        payloadNodes(pairs, treeLength, count, lengths, firstIndex, 4 * CHUNK_LENGTH, fours);
        parentRows(fours, treeLength, count, iv, 0, rootBlocks, treeLength);
        parentRows(rootBlocks, treeLength, count, iv, ROOT, digests, digestStride);
    }

    /** Computes the nodes of one level that cover payload. Each node covers {@code span} bytes of its frame. */
    private void payloadNodes(
            final long source,
            final long stride,
            final int count,
            final int[] lengths,
            final int firstIndex,
            final int span,
            final long values) {
        final boolean isChunk = span == CHUNK_LENGTH;
        final long inputLength = isChunk ? CHUNK_LENGTH : BLOCK_LENGTH;
        putCounters(0, 0);
        int lane = 0;
        for (int i = 0; i < count; i++) {
            for (int node = 0; node * span < lengths[firstIndex + i]; node++) {
                sources[lane] = source + i * stride + node * inputLength;
                targets[lane] = values + (long) i * Blake3PaddedTree.LENGTH + (long) node * VALUE_LENGTH;
                Memory.putInt(counters + (long) lane * Integer.BYTES, isChunk ? node : 0);
                if (++lane == LANES) {
                    nodePass(isChunk, lane);
                    lane = 0;
                }
            }
        }
        if (lane > 0) {
            nodePass(isChunk, lane);
        }
    }

    private void nodePass(final boolean isChunk, final int laneCount) {
        Arrays.fill(sources, laneCount, LANES, sources[0]);
        if (isChunk) {
            chunkPass(0, state);
        } else {
            transpose(0);
            compress(keys, words, PARENT, state);
        }
        scatter(state, laneCount);
    }

    /**
     * Computes the chaining values of consecutive full chunks of one message.
     *
     * @param source     address of the first chunk.
     * @param chunkCount number of chunks.
     * @param counter    index of the first chunk in its message.
     * @param keyWords   address of the 8 key words.
     * @param flags      mode flags.
     * @param values     address of the output, {@code chunkCount} × 32 bytes.
     */
    void chunks(
            final long source,
            final long chunkCount,
            final long counter,
            final long keyWords,
            final int flags,
            final long values) {
        broadcastKeys(keyWords);
        for (long i = 0; i < chunkCount; i += LANES) {
            final int laneCount = (int) Math.min(LANES, chunkCount - i);
            final long first = source + i * CHUNK_LENGTH;
            if (laneCount < LANES_WORTH_A_PASS) {
                Blake3ScalarKernel.chunks(first, laneCount, counter + i, keyWords, flags, values + i * VALUE_LENGTH);
                continue;
            }
            for (int lane = 0; lane < LANES; lane++) {
                final long index = Math.min(lane, laneCount - 1);
                sources[lane] = first + index * CHUNK_LENGTH;
                targets[lane] = values + (i + index) * VALUE_LENGTH;
            }
            putCounters(counter + i, 1);
            chunkPass(flags, state);
            scatter(state, laneCount);
        }
    }

    /**
     * Computes parent nodes. The output may overwrite the input.
     *
     * @param children    address of the chaining values, {@code parentCount} × 64 bytes.
     * @param parentCount number of parents.
     * @param keyWords    address of the 8 key words.
     * @param flags       all flags except PARENT.
     * @param values      address of the output, {@code parentCount} × 32 bytes.
     */
    void parents(final long children, final long parentCount, final long keyWords, final int flags, final long values) {
        if (parentCount < PARENTS_WORTH_A_PASS) {
            Blake3ScalarKernel.parents(children, parentCount, keyWords, flags, values);
            return;
        }
        broadcastKeys(keyWords);
        parentRows(children, BLOCK_LENGTH, parentCount, keyWords, flags, values, VALUE_LENGTH);
    }

    private void parentRows(
            final long children,
            final long childStride,
            final long parentCount,
            final long keyWords,
            final int flags,
            final long values,
            final long valueStride) {
        putCounters(0, 0);
        for (long i = 0; i < parentCount; i += LANES) {
            final int laneCount = (int) Math.min(LANES, parentCount - i);
            if (laneCount < LANES_WORTH_A_PASS) {
                Blake3ScalarKernel.parents(
                        children + i * childStride, laneCount, keyWords, flags, values + i * valueStride);
                continue;
            }
            for (int lane = 0; lane < LANES; lane++) {
                final long index = i + Math.min(lane, laneCount - 1);
                sources[lane] = children + index * childStride;
                targets[lane] = values + index * valueStride;
            }
            transpose(0);
            compress(keys, words, flags | PARENT, state);
            scatter(state, laneCount);
        }
    }

    /** Hashes one chunk per lane. {@link #sources} contains the addresses of the chunks. */
    private void chunkPass(final int flags, final long target) {
        for (int offset = 0; offset < CHUNK_LENGTH; offset += BLOCK_LENGTH) {
            final boolean isFirst = offset == 0;
            final boolean isLast = offset == CHUNK_LENGTH - BLOCK_LENGTH;
            final int blockFlags = flags | (isFirst ? CHUNK_START : 0) | (isLast ? CHUNK_END : 0);
            transpose(offset);
            compress(isFirst ? keys : state, words, blockFlags, isLast ? target : state);
        }
    }

    private void broadcastKeys(final long keyWords) {
        for (int word = 0; word < WORDS_PER_VALUE; word++) {
            final int key = Memory.getInt(keyWords + (long) word * Integer.BYTES);
            IntVector.broadcast(SPECIES, key).intoMemorySegment(ALL, keys + (long) word * VECTOR_LENGTH, LITTLE_ENDIAN);
        }
    }

    private void putCounters(final long first, final int step) {
        for (int lane = 0; lane < LANES; lane++) {
            final long counter = first + (long) lane * step;
            Memory.putInt(counters + (long) lane * Integer.BYTES, (int) counter);
            Memory.putInt(counters + VECTOR_LENGTH + (long) lane * Integer.BYTES, (int) (counter >>> 32));
        }
    }

    /** Writes the words of 8 vectors as rows of 32 bytes to {@link #targets}. */
    private void scatter(final long vectors, final int laneCount) {
        for (int lane = 0; lane < laneCount; lane++) {
            final long target = targets[lane];
            final long source = vectors + (long) lane * Integer.BYTES;
            for (int word = 0; word < WORDS_PER_VALUE; word++) {
                Memory.putInt(
                        target + (long) word * Integer.BYTES, Memory.getInt(source + (long) word * VECTOR_LENGTH));
            }
        }
    }

    /**
     * Transposes one block of every lane with log2(LANES) perfect shuffles. Two shuffles are done at a time, while the
     * vectors are in registers. With 4 lanes, a block has 4 columns of vectors. 8 lanes use no shuffle, because AVX2 has
     * none that takes two vectors.
     */
    private void transpose(final int offset) {
        if (LANES == 8) {
            gatherLongs(offset);
            splitLongs(words);
            return;
        }
        for (int column = 0; column < WORDS_PER_BLOCK / LANES; column++) {
            final int columnOffset = offset + column * VECTOR_LENGTH;
            final long target = words + (long) column * LANES * VECTOR_LENGTH;
            final long firstTarget = LANES == 4 ? target : halfTransposed;
            final int quarter = LANES / 4;
            for (int i = 0; i < quarter; i++) {
                shuffleTwice(
                        sources[i] + columnOffset,
                        sources[i + quarter] + columnOffset,
                        sources[i + 2 * quarter] + columnOffset,
                        sources[i + 3 * quarter] + columnOffset,
                        firstTarget + 4L * i * VECTOR_LENGTH);
            }
            if (LANES == 16) {
                for (int i = 0; i < quarter; i++) {
                    final long row = halfTransposed + (long) i * VECTOR_LENGTH;
                    shuffleTwice(
                            row,
                            row + (long) quarter * VECTOR_LENGTH,
                            row + 2L * quarter * VECTOR_LENGTH,
                            row + 3L * quarter * VECTOR_LENGTH,
                            target + 4L * i * VECTOR_LENGTH);
                }
            }
        }
    }

    /** Copies each 8 bytes of the blocks into two vectors: one for the even lanes, and one for the odd lanes. */
    private void gatherLongs(final int offset) {
        final long[] sources = this.sources;
        final long words = this.words;
        for (int lane = 0; lane < LANES; lane += 2) {
            final long even = Memory.unchecked(sources[lane] + offset);
            final long odd = Memory.unchecked(sources[lane + 1] + offset);
            final long to = Memory.unchecked(words + (long) lane * Integer.BYTES);
            ALL.set(LONG, to + 0 * VECTOR_LENGTH, ALL.get(LONG, even + 0 * Long.BYTES));
            ALL.set(LONG, to + 1 * VECTOR_LENGTH, ALL.get(LONG, odd + 0 * Long.BYTES));
            ALL.set(LONG, to + 2 * VECTOR_LENGTH, ALL.get(LONG, even + 1 * Long.BYTES));
            ALL.set(LONG, to + 3 * VECTOR_LENGTH, ALL.get(LONG, odd + 1 * Long.BYTES));
            ALL.set(LONG, to + 4 * VECTOR_LENGTH, ALL.get(LONG, even + 2 * Long.BYTES));
            ALL.set(LONG, to + 5 * VECTOR_LENGTH, ALL.get(LONG, odd + 2 * Long.BYTES));
            ALL.set(LONG, to + 6 * VECTOR_LENGTH, ALL.get(LONG, even + 3 * Long.BYTES));
            ALL.set(LONG, to + 7 * VECTOR_LENGTH, ALL.get(LONG, odd + 3 * Long.BYTES));
            ALL.set(LONG, to + 8 * VECTOR_LENGTH, ALL.get(LONG, even + 4 * Long.BYTES));
            ALL.set(LONG, to + 9 * VECTOR_LENGTH, ALL.get(LONG, odd + 4 * Long.BYTES));
            ALL.set(LONG, to + 10 * VECTOR_LENGTH, ALL.get(LONG, even + 5 * Long.BYTES));
            ALL.set(LONG, to + 11 * VECTOR_LENGTH, ALL.get(LONG, odd + 5 * Long.BYTES));
            ALL.set(LONG, to + 12 * VECTOR_LENGTH, ALL.get(LONG, even + 6 * Long.BYTES));
            ALL.set(LONG, to + 13 * VECTOR_LENGTH, ALL.get(LONG, odd + 6 * Long.BYTES));
            ALL.set(LONG, to + 14 * VECTOR_LENGTH, ALL.get(LONG, even + 7 * Long.BYTES));
            ALL.set(LONG, to + 15 * VECTOR_LENGTH, ALL.get(LONG, odd + 7 * Long.BYTES));
        }
    }

    /** Turns each such pair of vectors into one of the low words and one of the high words. */
    private static void splitLongs(final long block) {
        for (int i = 0; i < WORDS_PER_BLOCK * VECTOR_LENGTH; i += 2 * VECTOR_LENGTH) {
            final long pair = Memory.unchecked(block + i);
            final LongVector even = LongVector.fromMemorySegment(LONGS, ALL, pair, LITTLE_ENDIAN);
            final LongVector odd = LongVector.fromMemorySegment(LONGS, ALL, pair + VECTOR_LENGTH, LITTLE_ENDIAN);
            even.and(LOW_WORD).or(odd.lanewise(LSHL, Integer.SIZE)).intoMemorySegment(ALL, pair, LITTLE_ENDIAN);
            odd.and(~LOW_WORD)
                    .or(even.lanewise(LSHR, Integer.SIZE))
                    .intoMemorySegment(ALL, pair + VECTOR_LENGTH, LITTLE_ENDIAN);
        }
    }

    private static void shuffleTwice(
            final long first, final long second, final long third, final long fourth, final long output) {
        final long target = Memory.unchecked(output);
        final IntVector a = IntVector.fromMemorySegment(SPECIES, ALL, Memory.unchecked(first), LITTLE_ENDIAN);
        final IntVector b = IntVector.fromMemorySegment(SPECIES, ALL, Memory.unchecked(second), LITTLE_ENDIAN);
        final IntVector c = IntVector.fromMemorySegment(SPECIES, ALL, Memory.unchecked(third), LITTLE_ENDIAN);
        final IntVector d = IntVector.fromMemorySegment(SPECIES, ALL, Memory.unchecked(fourth), LITTLE_ENDIAN);
        final IntVector acLow = ZIP_LOW.selectFrom(a, c);
        final IntVector acHigh = ZIP_HIGH.selectFrom(a, c);
        final IntVector bdLow = ZIP_LOW.selectFrom(b, d);
        final IntVector bdHigh = ZIP_HIGH.selectFrom(b, d);
        ZIP_LOW.selectFrom(acLow, bdLow).intoMemorySegment(ALL, target, LITTLE_ENDIAN);
        ZIP_HIGH.selectFrom(acLow, bdLow).intoMemorySegment(ALL, target + VECTOR_LENGTH, LITTLE_ENDIAN);
        ZIP_LOW.selectFrom(acHigh, bdHigh).intoMemorySegment(ALL, target + 2L * VECTOR_LENGTH, LITTLE_ENDIAN);
        ZIP_HIGH.selectFrom(acHigh, bdHigh).intoMemorySegment(ALL, target + 3L * VECTOR_LENGTH, LITTLE_ENDIAN);
    }

    /**
     * Computes one compression of a full block per lane. {@code output} may equal {@code chainingValues}.
     *
     * <p>The rounds leave the scalar ports idle, so they also count one step of {@link #pairs}. That loop is not in a
     * method, because the compiler would not inline it here, and a call spills the whole state.
     *
     * <p>A vector from the previous round is only an argument, because the compiler does not know its class.
     */
    private void compress(final long chainingValues, final long words, final int flags, final long output) {
        final boolean hasPairs = VectorFrameKernels.COUNTS_PAIRS && pairs.nextStep();
        final long table = Memory.unchecked(pairs.table);
        long indices = pairs.indices;
        IntVector v0 = IntVector.fromMemorySegment(SPECIES, ALL, chainingValues + 0L * VECTOR_LENGTH, LITTLE_ENDIAN);
        IntVector v1 = IntVector.fromMemorySegment(SPECIES, ALL, chainingValues + 1L * VECTOR_LENGTH, LITTLE_ENDIAN);
        IntVector v2 = IntVector.fromMemorySegment(SPECIES, ALL, chainingValues + 2L * VECTOR_LENGTH, LITTLE_ENDIAN);
        IntVector v3 = IntVector.fromMemorySegment(SPECIES, ALL, chainingValues + 3L * VECTOR_LENGTH, LITTLE_ENDIAN);
        IntVector v4 = IntVector.fromMemorySegment(SPECIES, ALL, chainingValues + 4L * VECTOR_LENGTH, LITTLE_ENDIAN);
        IntVector v5 = IntVector.fromMemorySegment(SPECIES, ALL, chainingValues + 5L * VECTOR_LENGTH, LITTLE_ENDIAN);
        IntVector v6 = IntVector.fromMemorySegment(SPECIES, ALL, chainingValues + 6L * VECTOR_LENGTH, LITTLE_ENDIAN);
        IntVector v7 = IntVector.fromMemorySegment(SPECIES, ALL, chainingValues + 7L * VECTOR_LENGTH, LITTLE_ENDIAN);
        IntVector v8 = IntVector.broadcast(SPECIES, Blake3ScalarKernel.IV0);
        IntVector v9 = IntVector.broadcast(SPECIES, Blake3ScalarKernel.IV1);
        IntVector v10 = IntVector.broadcast(SPECIES, Blake3ScalarKernel.IV2);
        IntVector v11 = IntVector.broadcast(SPECIES, Blake3ScalarKernel.IV3);
        IntVector v12 = IntVector.fromMemorySegment(SPECIES, ALL, counters, LITTLE_ENDIAN);
        IntVector v13 = IntVector.fromMemorySegment(SPECIES, ALL, counters + VECTOR_LENGTH, LITTLE_ENDIAN);
        IntVector v14 = IntVector.broadcast(SPECIES, BLOCK_LENGTH);
        IntVector v15 = IntVector.broadcast(SPECIES, flags);
        int order = 0;
        do {
            v0 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 0], LITTLE_ENDIAN)
                    .add(v0)
                    .add(v4);
            v12 = v0.lanewise(XOR, v12).lanewise(ROR, 16);
            v8 = v12.add(v8);
            v4 = v8.lanewise(XOR, v4).lanewise(ROR, 12);
            v0 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 1], LITTLE_ENDIAN)
                    .add(v0)
                    .add(v4);
            v12 = v0.lanewise(XOR, v12).lanewise(ROR, 8);
            v8 = v12.add(v8);
            v4 = v8.lanewise(XOR, v4).lanewise(ROR, 7);
            v1 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 2], LITTLE_ENDIAN)
                    .add(v1)
                    .add(v5);
            v13 = v1.lanewise(XOR, v13).lanewise(ROR, 16);
            v9 = v13.add(v9);
            v5 = v9.lanewise(XOR, v5).lanewise(ROR, 12);
            v1 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 3], LITTLE_ENDIAN)
                    .add(v1)
                    .add(v5);
            v13 = v1.lanewise(XOR, v13).lanewise(ROR, 8);
            v9 = v13.add(v9);
            v5 = v9.lanewise(XOR, v5).lanewise(ROR, 7);
            v2 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 4], LITTLE_ENDIAN)
                    .add(v2)
                    .add(v6);
            v14 = v2.lanewise(XOR, v14).lanewise(ROR, 16);
            v10 = v14.add(v10);
            v6 = v10.lanewise(XOR, v6).lanewise(ROR, 12);
            v2 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 5], LITTLE_ENDIAN)
                    .add(v2)
                    .add(v6);
            v14 = v2.lanewise(XOR, v14).lanewise(ROR, 8);
            v10 = v14.add(v10);
            v6 = v10.lanewise(XOR, v6).lanewise(ROR, 7);
            v3 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 6], LITTLE_ENDIAN)
                    .add(v3)
                    .add(v7);
            v15 = v3.lanewise(XOR, v15).lanewise(ROR, 16);
            v11 = v15.add(v11);
            v7 = v11.lanewise(XOR, v7).lanewise(ROR, 12);
            v3 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 7], LITTLE_ENDIAN)
                    .add(v3)
                    .add(v7);
            v15 = v3.lanewise(XOR, v15).lanewise(ROR, 8);
            v11 = v15.add(v11);
            v7 = v11.lanewise(XOR, v7).lanewise(ROR, 7);
            v0 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 8], LITTLE_ENDIAN)
                    .add(v0)
                    .add(v5);
            v15 = v0.lanewise(XOR, v15).lanewise(ROR, 16);
            v10 = v15.add(v10);
            v5 = v10.lanewise(XOR, v5).lanewise(ROR, 12);
            v0 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 9], LITTLE_ENDIAN)
                    .add(v0)
                    .add(v5);
            v15 = v0.lanewise(XOR, v15).lanewise(ROR, 8);
            v10 = v15.add(v10);
            v5 = v10.lanewise(XOR, v5).lanewise(ROR, 7);
            v1 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 10], LITTLE_ENDIAN)
                    .add(v1)
                    .add(v6);
            v12 = v1.lanewise(XOR, v12).lanewise(ROR, 16);
            v11 = v12.add(v11);
            v6 = v11.lanewise(XOR, v6).lanewise(ROR, 12);
            v1 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 11], LITTLE_ENDIAN)
                    .add(v1)
                    .add(v6);
            v12 = v1.lanewise(XOR, v12).lanewise(ROR, 8);
            v11 = v12.add(v11);
            v6 = v11.lanewise(XOR, v6).lanewise(ROR, 7);
            v2 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 12], LITTLE_ENDIAN)
                    .add(v2)
                    .add(v7);
            v13 = v2.lanewise(XOR, v13).lanewise(ROR, 16);
            v8 = v13.add(v8);
            v7 = v8.lanewise(XOR, v7).lanewise(ROR, 12);
            v2 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 13], LITTLE_ENDIAN)
                    .add(v2)
                    .add(v7);
            v13 = v2.lanewise(XOR, v13).lanewise(ROR, 8);
            v8 = v13.add(v8);
            v7 = v8.lanewise(XOR, v7).lanewise(ROR, 7);
            v3 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 14], LITTLE_ENDIAN)
                    .add(v3)
                    .add(v4);
            v14 = v3.lanewise(XOR, v14).lanewise(ROR, 16);
            v9 = v14.add(v9);
            v4 = v9.lanewise(XOR, v4).lanewise(ROR, 12);
            v3 = IntVector.fromMemorySegment(SPECIES, ALL, words + ORDER[order + 15], LITTLE_ENDIAN)
                    .add(v3)
                    .add(v4);
            v14 = v3.lanewise(XOR, v14).lanewise(ROR, 8);
            v9 = v14.add(v9);
            v4 = v9.lanewise(XOR, v4).lanewise(ROR, 7);
            if (hasPairs) {
                for (int i = 0; i < ROUND_PAIRS; i++) {
                    final long counter = table + 2L * ALL.get(CHAR, Memory.unchecked(indices) + 2L * i);
                    ALL.set(CHAR, counter, (char) (ALL.get(CHAR, counter) + 1));
                }
                indices += 2L * ROUND_PAIRS;
            }
            order += WORDS_PER_BLOCK;
        } while (order < ROUNDS * WORDS_PER_BLOCK);
        v0.lanewise(XOR, v8).intoMemorySegment(ALL, output + 0L * VECTOR_LENGTH, LITTLE_ENDIAN);
        v1.lanewise(XOR, v9).intoMemorySegment(ALL, output + 1L * VECTOR_LENGTH, LITTLE_ENDIAN);
        v2.lanewise(XOR, v10).intoMemorySegment(ALL, output + 2L * VECTOR_LENGTH, LITTLE_ENDIAN);
        v3.lanewise(XOR, v11).intoMemorySegment(ALL, output + 3L * VECTOR_LENGTH, LITTLE_ENDIAN);
        v4.lanewise(XOR, v12).intoMemorySegment(ALL, output + 4L * VECTOR_LENGTH, LITTLE_ENDIAN);
        v5.lanewise(XOR, v13).intoMemorySegment(ALL, output + 5L * VECTOR_LENGTH, LITTLE_ENDIAN);
        v6.lanewise(XOR, v14).intoMemorySegment(ALL, output + 6L * VECTOR_LENGTH, LITTLE_ENDIAN);
        v7.lanewise(XOR, v15).intoMemorySegment(ALL, output + 7L * VECTOR_LENGTH, LITTLE_ENDIAN);
    }
}
