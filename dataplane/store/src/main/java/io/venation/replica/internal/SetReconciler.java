package io.venation.replica.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.graph.internal.DigestSet;
import io.venation.graph.internal.DigestVisitor;
import io.venation.hashing.Blake3;
import io.venation.internal.CallGate;
import io.venation.internal.codec.reconciliation.MessageHeaderDecoder;
import io.venation.internal.codec.reconciliation.MessageHeaderEncoder;
import io.venation.internal.codec.reconciliation.RangeMode;
import io.venation.internal.codec.reconciliation.ReconcileDecoder;
import io.venation.internal.codec.reconciliation.ReconcileEncoder;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One side of a range-based set reconciliation. Two stores find out which digests each of them lacks. The size of the
 * messages is proportional to the difference, and the number of rounds to the logarithm of the set.
 *
 * <p>A message describes consecutive ranges of digests, starting with the lowest possible one. Everything after its
 * last range is settled. Each range has a mode:
 *
 * <pre>
 *   SKIP     The range is settled.
 *   HASH     BLAKE3 of the sender's digests in the range. If the receiver has the same hash, the range is settled.
 *            Otherwise it answers with {@value #BRANCHES} parts with equally many digests, or with DIGESTS for at most
 *            {@value #LIST_LIMIT} digests.
 *   DIGESTS  All digests of the sender in the range. The receiver notes those that it lacks, and answers with EXTRA if
 *            it has others.
 *   EXTRA    Digests that the receiver lacks.
 * </pre>
 *
 * <p>Each side learns all digests that it lacks. It learns a digest twice only if a message was full: the rest of a
 * full message becomes one hash, which is split again. Sets of n digests take at most 2 + ⌈log₁₆(n / 32)⌉ messages (6
 * for a million digests: three round trips), and one more for each full message.
 *
 * <p>The scheme is from A. Meyer, "Range-Based Set Reconciliation", SRDS 2023, which uses sums. This class hashes the
 * digests of a range, so that an attacker cannot construct frames that hide in it.
 *
 * <p>One thread. The peer is not trusted: each message is checked before it is used, and no allocation depends on its
 * contents.
 */
public final class SetReconciler implements AutoCloseable {
    /** The number of parts into which a range is split. */
    public static final int BRANCHES = 16;
    /** The maximum number of digests in a range that is listed and not split. */
    public static final int LIST_LIMIT = 32;
    /** The lowest limit for the bytes of a message. */
    public static final int MIN_MESSAGE_LIMIT = 4_096;
    /** The highest limit for the bytes of a message. */
    public static final int MAX_MESSAGE_LIMIT = 1 << 20;

    private static final int DIGEST_LENGTH = DigestSet.DIGEST_LENGTH;
    private static final String CONTEXT = "io.venation.snapshot 2026-11-21 content addresses of a range";
    private static final int HEADER_LENGTH =
            MessageHeaderDecoder.ENCODED_LENGTH + ReconcileDecoder.RangesDecoder.HEADER_SIZE;
    private static final int MAX_RANGES = 65_000;
    /** Upper end of the last range, which has no bound. */
    private static final long NO_BOUND = 0;

    /** Bytes of a range without content: mode, bound and content with their lengths. */
    private static final int RANGE_LENGTH = 1 + 4 + DIGEST_LENGTH + 4;
    /** Space that must remain for a SKIP before a range and for the hash of the rest after it. */
    private static final int RESERVE = 2 * RANGE_LENGTH + Blake3.HASH_LENGTH;

    private final DigestSet mine;
    private final DigestVisitor lacking;
    private final int messageLimit;
    private final Blake3 hasher = Blake3.deriveKey(CONTEXT);
    private final byte[] rangeHash = new byte[Blake3.HASH_LENGTH];
    private final byte[] theirDigest = new byte[Blake3.HASH_LENGTH];
    private final Arena arena = Arena.ofShared();
    private final CallGate gate = new CallGate(arena::close);
    private final UnsafeBuffer extra;
    private final UnsafeBuffer digestBytes = new UnsafeBuffer(0, 0);
    /**
     * Addresses of 32 bytes each: the ends of the current range, the end of the settled range before it, and a
     * separator.
     */
    private final long lower;

    private final long upper;
    private final long settledTo;
    private final long split;

    /** A copy of the message, so that its bytes cannot change between check and use. */
    private final UnsafeBuffer received;

    private final UnsafeBuffer incoming = new UnsafeBuffer(0, 0);
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final ReconcileDecoder decoder = new ReconcileDecoder();
    private final ReconcileEncoder encoder = new ReconcileEncoder();
    private ReconcileEncoder.RangesEncoder ranges;
    private int rangeCount;
    private boolean settling;
    private boolean full;

    /**
     * Creates one side.
     *
     * @param mine         digests of this side. The set must stay open as long as this object.
     * @param lacking      receives the digests that the peer has and this side lacks.
     * @param messageLimit maximum bytes of this side's messages, 4,096..1,048,576.
     */
    public SetReconciler(final DigestSet mine, final DigestVisitor lacking, final int messageLimit) {
        this.mine = Objects.requireNonNull(mine, "mine");
        this.lacking = Objects.requireNonNull(lacking, "lacking");
        if (messageLimit < MIN_MESSAGE_LIMIT || messageLimit > MAX_MESSAGE_LIMIT) {
            throw new IllegalArgumentException("messageLimit=" + messageLimit + ": must be from " + MIN_MESSAGE_LIMIT
                    + " to " + MAX_MESSAGE_LIMIT);
        }
        this.messageLimit = messageLimit;
        extra = new UnsafeBuffer(arena.allocate(messageLimit, DIGEST_LENGTH).asByteBuffer());
        received = new UnsafeBuffer(
                arena.allocate(MAX_MESSAGE_LIMIT, DIGEST_LENGTH).asByteBuffer());
        lower = arena.allocate(4 * DIGEST_LENGTH, DIGEST_LENGTH).address();
        upper = lower + DIGEST_LENGTH;
        settledTo = upper + DIGEST_LENGTH;
        split = settledTo + DIGEST_LENGTH;
    }

    /**
     * Creates the first message. One of the two sides starts.
     *
     * @param message buffer for {@code messageLimit} bytes.
     * @return length of the message in bytes.
     */
    public int begin(final MutableDirectBuffer message) {
        return whileOpen(() -> {
            start(message);
            describe(0, mine.count(), NO_BOUND);
            return end();
        });
    }

    /**
     * Answers a message.
     *
     * @param message contains the peer's message.
     * @param offset  start of the message.
     * @param length  bytes of the message.
     * @param answer  buffer for {@code messageLimit} bytes. It must not be the message's own.
     * @return bytes of the answer, 0 if the reconciliation is complete.
     * @throws MalformedMessageException if the message violates a rule.
     */
    public int answer(
            final DirectBuffer message, final int offset, final int length, final MutableDirectBuffer answer) {
        if (length > MAX_MESSAGE_LIMIT) {
            throw new MalformedMessageException("length=" + length + ": must be at most " + MAX_MESSAGE_LIMIT);
        }
        return whileOpen(() -> answerRanges(message, offset, length, answer));
    }

    private int whileOpen(final IntSupplier call) {
        try (CallGate.Pass _ = gate.pass("the reconciler")) {
            return mine.whileOpen(call);
        }
    }

    private int answerRanges(
            final DirectBuffer message, final int offset, final int length, final MutableDirectBuffer answer) {
        start(answer);
        received.putBytes(0, message, offset, length);
        incoming.wrap(received, 0, length);
        final ReconcileDecoder.RangesDecoder theirs = open();
        OffHeap.zero(lower, DIGEST_LENGTH);
        int from = 0;
        boolean last = false;
        for (int i = 0; theirs.hasNext(); i++) {
            check(!last, i, "comes after the last one");
            check(decoder.limit() < length, i, "is truncated");
            final RangeMode mode = theirs.next().mode();
            last = !readUpper(theirs, i);
            final int to = last ? mine.count() : mine.lowerBound(upper, from);
            final int contentOffset = decoder.limit() + ReconcileDecoder.RangesDecoder.contentHeaderLength();
            check(contentOffset <= length, i, "is truncated");
            final int contentLength = theirs.skipContent();
            check(contentLength >= 0 && contentLength <= length - contentOffset, i, "has truncated content");
            if (!full) {
                answerRange(mode, from, to, last ? NO_BOUND : upper, contentOffset, contentLength, i);
            }
            OffHeap.copy(upper, lower, DIGEST_LENGTH);
            from = to;
        }
        check(decoder.limit() == length, 0, "is not followed by the end of the message");
        return end();
    }

    private ReconcileDecoder.RangesDecoder open() {
        final int length = incoming.capacity();
        final boolean known = length >= HEADER_LENGTH
                && headerDecoder.wrap(incoming, 0).schemaId() == ReconcileDecoder.SCHEMA_ID
                && headerDecoder.templateId() == ReconcileDecoder.TEMPLATE_ID
                && headerDecoder.blockLength() <= length - HEADER_LENGTH;
        if (!known) {
            throw new MalformedMessageException("not a message of set reconciliation");
        }
        final ReconcileDecoder.RangesDecoder theirs =
                decoder.wrapAndApplyHeader(incoming, 0, headerDecoder).ranges();
        if (theirs.actingBlockLength() < ReconcileDecoder.RangesDecoder.modeEncodingLength()) {
            throw new MalformedMessageException("ranges without a mode");
        }
        return theirs;
    }

    /** Reads the upper end of a range. Returns false if the range is the last one. */
    private boolean readUpper(final ReconcileDecoder.RangesDecoder theirs, final int index) {
        final int offset = decoder.limit() + ReconcileDecoder.RangesDecoder.boundHeaderLength();
        check(offset <= incoming.capacity(), index, "is truncated");
        final int length = theirs.skipBound();
        check(
                length >= 0 && length <= DIGEST_LENGTH && length <= incoming.capacity() - offset,
                index,
                "has an invalid end");
        OffHeap.zero(upper, DIGEST_LENGTH);
        OffHeap.copy(incoming.addressOffset() + offset, upper, length);
        check(length == 0 || DigestSet.compare(lower, upper) < 0, index, "ends before it starts");
        return length > 0;
    }

    private void answerRange(
            final RangeMode mode,
            final int from,
            final int to,
            final long end,
            final int contentOffset,
            final int contentLength,
            final int index) {
        switch (mode) {
            case SKIP -> {
                check(contentLength == 0, index, "is settled but has content");
                settle(end);
            }
            case HASH -> {
                check(contentLength == Blake3.HASH_LENGTH, index, "has a hash with a wrong length");
                incoming.getBytes(contentOffset, theirDigest);
                if (Arrays.equals(theirDigest, rangeHash(from, to))) {
                    settle(end);
                } else {
                    describe(from, to, end);
                }
            }
            case DIGESTS, EXTRA -> {
                check(contentLength % DIGEST_LENGTH == 0, index, "has an incomplete digest");
                compare(mode == RangeMode.DIGESTS, from, to, end, contentOffset, contentLength, index);
            }
            default -> throw malformed(index, "has an unknown mode");
        }
    }

    /**
     * Compares the peer's digests with ours. Answers with our other digests if the peer has listed its complete range.
     */
    private void compare(
            final boolean complete,
            final int from,
            final int to,
            final long end,
            final int contentOffset,
            final int contentLength,
            final int index) {
        final long first = incoming.addressOffset() + contentOffset;
        final int room = complete ? room() : 0;
        if (complete && room < DIGEST_LENGTH) {
            rest(from);
            return;
        }
        int extraLength = 0;
        int next = from;
        for (int done = 0; done < contentLength; done += DIGEST_LENGTH) {
            final long digest = first + done;
            check(
                    DigestSet.compare(done == 0 ? lower : digest - DIGEST_LENGTH, digest) < (done == 0 ? 1 : 0),
                    index,
                    "is unsorted");
            check(end == NO_BOUND || DigestSet.compare(digest, end) < 0, index, "has a digest after its end");
            final int place = mine.lowerBound(digest, next);
            final int alone = complete ? place - next : 0;
            if (alone > (room - extraLength) / DIGEST_LENGTH) {
                break;
            }
            extraLength = addExtra(next, next + alone, extraLength);
            final boolean present = place < mine.count() && DigestSet.compare(mine.digest(place), digest) == 0;
            if (!present) {
                lacking.onDigest(digest);
            }
            next = present ? place + 1 : place;
        }
        if (!complete) {
            settle(end);
            return;
        }
        final int listed = Math.min(to, next + (room - extraLength) / DIGEST_LENGTH);
        extraLength = addExtra(next, listed, extraLength);
        if (listed == to) {
            if (extraLength == 0) {
                settle(end);
            } else {
                write(RangeMode.EXTRA, end, extra, extraLength);
            }
            return;
        }
        if (extraLength > 0) {
            write(RangeMode.EXTRA, mine.digest(listed), extra, extraLength);
        }
        rest(listed);
    }

    private int addExtra(final int from, final int to, final int length) {
        OffHeap.copy(mine.digest(from), extra.addressOffset() + length, (long) (to - from) * DIGEST_LENGTH);
        return length + (to - from) * DIGEST_LENGTH;
    }

    /** Describes our digests in a range: lists them if they are few, otherwise hashes the parts of the range. */
    private void describe(final int from, final int to, final long end) {
        if (to - from <= LIST_LIMIT) {
            if (room() < (to - from) * DIGEST_LENGTH) {
                rest(from);
                return;
            }
            write(RangeMode.DIGESTS, end, extra, addExtra(from, to, 0));
            return;
        }
        int low = from;
        for (int branch = 1; branch <= BRANCHES && !full; branch++) {
            final int high = from + (int) ((long) (to - from) * branch / BRANCHES);
            if (room() < Blake3.HASH_LENGTH) {
                rest(low);
                return;
            }
            extra.putBytes(0, rangeHash(low, high));
            write(RangeMode.HASH, high == to ? end : separator(high), extra, Blake3.HASH_LENGTH);
            low = high;
        }
    }

    /** Returns the shortest bound between a digest and the one before it. */
    private long separator(final int index) {
        final long digest = mine.digest(index);
        final long before = mine.digest(index - 1);
        int length = 0;
        while (OffHeap.getU8(digest + length) == OffHeap.getU8(before + length)) {
            length++;
        }
        OffHeap.zero(split, DIGEST_LENGTH);
        OffHeap.copy(digest, split, length + 1);
        return split;
    }

    /** Describes all ranges that do not fit into the message by one hash, which the peer splits again. */
    private void rest(final int from) {
        extra.putBytes(0, rangeHash(from, mine.count()));
        write(RangeMode.HASH, NO_BOUND, extra, Blake3.HASH_LENGTH);
        full = true;
    }

    private byte[] rangeHash(final int from, final int to) {
        hasher.reset();
        hasher.update(mine.range(from, to));
        hasher.digest(rangeHash, 0, rangeHash.length);
        return rangeHash;
    }

    private void settle(final long end) {
        settling = end != NO_BOUND;
        if (settling) {
            OffHeap.copy(end, settledTo, DIGEST_LENGTH);
        }
    }

    /** Returns the bytes of content that the next range can have, or a negative value if the message is full. */
    private int room() {
        return rangeCount >= MAX_RANGES ? -1 : messageLimit - encoder.limit() - RESERVE - RANGE_LENGTH;
    }

    private void start(final MutableDirectBuffer message) {
        ranges = encoder.wrapAndApplyHeader(message, 0, headerEncoder).rangesCount(MAX_RANGES + 2);
        rangeCount = 0;
        settling = false;
        full = false;
    }

    private void write(final RangeMode mode, final long end, final DirectBuffer content, final int contentLength) {
        if (settling) {
            settling = false;
            putRange(RangeMode.SKIP, settledTo, extra, 0);
        }
        putRange(mode, end, content, contentLength);
    }

    private void putRange(final RangeMode mode, final long end, final DirectBuffer content, final int contentLength) {
        int boundLength = end == NO_BOUND ? 0 : DIGEST_LENGTH;
        while (boundLength > 0 && OffHeap.getU8(end + boundLength - 1) == 0) {
            boundLength--;
        }
        if (boundLength > 0) {
            digestBytes.wrap(end, boundLength);
        }
        ranges.next().mode(mode).putBound(digestBytes, 0, boundLength).putContent(content, 0, contentLength);
        rangeCount++;
    }

    private int end() {
        ranges.resetCountToIndex();
        return rangeCount == 0 ? 0 : encoder.limit();
    }

    private static void check(final boolean holds, final int index, final String what) {
        if (!holds) {
            throw malformed(index, what);
        }
    }

    private static MalformedMessageException malformed(final int index, final String what) {
        return new MalformedMessageException("range " + index + " " + what);
    }

    @Override
    public void close() {
        gate.close();
    }
}
