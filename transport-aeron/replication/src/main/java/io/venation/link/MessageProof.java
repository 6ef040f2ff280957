package io.venation.link;

import io.venation.frame.internal.JvmFlags;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamContent;
import io.venation.link.internal.ZstdCodec;
import io.venation.link.internal.proof.SignedHead;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.MessageLimits;
import io.venation.message.MessageLoss;
import io.venation.message.internal.BlockReader;
import io.venation.message.internal.Delivery;
import io.venation.message.internal.MessageDecoder;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.ReassemblyPool;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptChain;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proves that nodes had a message on disk. Anyone can check it offline. The encoded proof contains a {@link FrameProof} for each frame
 * of the message, or of its compressed block. So it also shows the other messages of these frames, and only
 * {@link #makeDisclosing} makes such a proof.
 *
 * @param streamId identifies the stream.
 * @param number   of the message.
 * @param timeMs   when the writer packed the message, in ms since 1970.
 * @param data     the message, read-only.
 * @param nodes    that had the message on disk.
 */
public record MessageProof(UUID streamId, long number, long timeMs, ByteBuffer data, List<FrameProof.Signer> nodes) {
    /** Longest encoded proof. */
    public static final int LENGTH_LIMIT = 1 << 27;

    private static final short MAGIC = 'P' | ('G' << 8);
    private static final short VERSION = 1;
    private static final int CHAIN_HEAD_OFFSET = 12;
    private static final int HEADER_LENGTH = CHAIN_HEAD_OFFSET + ReceiptLayout.DIGEST_LENGTH;

    /** Returns whether a file starts like a proof of a message. It needs the first two bytes. */
    public static boolean isProof(final byte... firstBytes) {
        return firstBytes.length >= 2 && (firstBytes[0] | (firstBytes[1] << 8)) == MAGIC;
    }

    /**
     * Makes a proof from what the nodes of a stream have signed.
     *
     * @param directory of the journal.
     * @param number    of the message.
     * @param kernels   of the calling thread.
     * @return the encoded proof.
     * @throws StoreException if the message is damaged, not kept or too long for a proof, or no node has signed it. Also if the
     *                        proof would contain other messages: see {@link #makeDisclosing}.
     * @throws IOException    if the disk fails.
     */
    public static byte[] make(final Path directory, final long number, final FrameKernels kernels) throws IOException {
        return make(directory, number, kernels, false);
    }

    /** Does the same as {@link #make}, even if the proof contains other messages. Each reader of the proof can read them. */
    public static byte[] makeDisclosing(final Path directory, final long number, final FrameKernels kernels)
            throws IOException {
        return make(directory, number, kernels, true);
    }

    private static byte[] make(
            final Path directory, final long number, final FrameKernels kernels, final boolean isDisclosing)
            throws IOException {
        try (JournalControl control = JournalControl.open(directory);
                JournalReader reader = new JournalReader(directory, control, kernels);
                MessageSearch search = new MessageSearch(directory, control, kernels)) {
            if (control.content() != StreamContent.MESSAGES) {
                throw new StoreException(directory, "contains no messages. Prove a frame instead");
            }
            final MessageSearch.Span span = search.framesOf(number);
            if (span == null) {
                throw new StoreException(
                        directory,
                        "message " + number + " is not on disk, or is damaged. The next message gets number "
                                + search.endBefore(control.readable()).number());
            }
            requireLength(directory, (span.last() - span.first()) * SealedFrameLayout.LENGTH);
            final List<byte[]> frames = FrameProof.make(directory, span.first(), span.last(), kernels);
            requireLength(directory, lengthOf(frames));
            final boolean isInOneSegment = control.header().segmentOf(span.last()) <= span.first();
            final Digest chainHead = isInOneSegment ? SegmentHeader.NO_HEAD : reader.chainHead(span.first());
            if (chainHead == null) {
                throw new StoreException(directory, "message " + number + " has just been deleted");
            }
            final byte[] proof = encode(number, chainHead, frames);
            final int otherCount;
            try {
                otherCount = open(proof, kernels).messageCount - 1;
            } catch (final IllegalArgumentException e) {
                throw new StoreException(directory, "message " + number + " has no proof: " + e.getMessage());
            }
            if (otherCount > 0 && !isDisclosing) {
                throw FrameProof.disclosure(
                        directory,
                        "the proof of message " + number + " contains whole frames, so it would disclose " + otherCount
                                + (otherCount == 1 ? " other message" : " other messages"));
            }
            return proof;
        }
    }

    private static void requireLength(final Path directory, final long length) throws StoreException {
        if (length > LENGTH_LIMIT) {
            throw new StoreException(
                    directory, "the proof would exceed " + LENGTH_LIMIT + " bytes. Prove single frames instead");
        }
    }

    private static long lengthOf(final List<byte[]> frames) {
        return HEADER_LENGTH
                + frames.stream()
                        .mapToLong(frame -> (long) Integer.BYTES + frame.length)
                        .sum();
    }

    static byte[] encode(final long number, final Digest chainHead, final List<byte[]> frames) {
        final byte[] bytes = new byte[(int) lengthOf(frames)];
        final ByteBuffer output = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        output.putShort(MAGIC).putShort(VERSION).putLong(number).position(HEADER_LENGTH);
        chainHead.write(bytes, CHAIN_HEAD_OFFSET);
        frames.forEach(frame -> output.putInt(frame.length).put(frame));
        return bytes;
    }

    /**
     * Checks a proof.
     *
     * @param bytes   from anywhere.
     * @param kernels of the calling thread.
     * @return what it proves.
     * @throws IllegalArgumentException if it proves nothing. The message is one line for the user.
     */
    public static MessageProof check(final byte[] bytes, final FrameKernels kernels) {
        return open(bytes, kernels).proven;
    }

    private static Check open(final byte[] bytes, final FrameKernels kernels) {
        JvmFlags.require();
        FrameProof.require(
                bytes.length > HEADER_LENGTH && bytes.length <= LENGTH_LIMIT, "the proof is cut off or too long");
        final ByteBuffer input = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        FrameProof.require(input.getShort() == MAGIC, "the file is no proof of a message");
        FrameProof.require(input.getShort() == VERSION, "the proof has an unknown version");
        final Check check = new Check(input.getLong(), Digest.read(bytes, CHAIN_HEAD_OFFSET), bytes.length, kernels);
        input.position(HEADER_LENGTH);
        try {
            while (check.proven == null) {
                final int length = input.remaining() < Integer.BYTES ? -1 : input.getInt();
                FrameProof.require(length >= 0 && length <= input.remaining(), "the proof is cut off or damaged");
                final byte[] frame = new byte[length];
                input.get(frame);
                check.add(FrameProof.open(frame, kernels));
            }
        } finally {
            check.blocks.close();
        }
        FrameProof.require(
                !input.hasRemaining() && (check.spansSegments || check.chainHead.equals(SegmentHeader.NO_HEAD)),
                "the proof is damaged");
        return check;
    }

    /** Joins proven frames until the message is complete. */
    private static final class Check {
        private final UnsafeBuffer sealed = new UnsafeBuffer(ByteBuffer.allocateDirect(SealedFrameLayout.LENGTH));
        private final Delivery delivery = new Delivery((_, loss) -> {
            throw new IllegalArgumentException(
                    loss == MessageLoss.TOO_LONG
                            ? "its message is longer than the proof allows"
                            : "its frames do not contain the whole message");
        });
        private final BlockReader blocks = new BlockReader(new ZstdCodec(), LENGTH_LIMIT);
        private final long number;
        private final Digest chainHead;
        private final ReceiptChain chain;
        private final MessageDecoder decoder;
        private SignedHead lastHead;
        private List<FrameProof.Signer> nodes;
        private boolean spansSegments;
        private MessageProof proven;
        /** Messages that end in the frames. No other message has a part in them. */
        private int messageCount;

        Check(final long number, final Digest chainHead, final int maxLength, final FrameKernels kernels) {
            this.number = number;
            this.chainHead = chainHead;
            chain = new ReceiptChain(kernels);
            decoder = new MessageDecoder(0, new ReassemblyPool(MessageLimits.of(maxLength)), delivery, blocks);
            decoder.restart(number);
        }

        void add(final FrameProof.Opened opened) {
            final FrameProof proof = opened.proof();
            sealed.putBytes(0, opened.sealedFrame(), 0, SealedFrameLayout.LENGTH);
            final long frame = sealed.addressOffset() + SealedFrameLayout.FRAME_OFFSET;
            final long receipt = sealed.addressOffset() + SealedFrameLayout.RECEIPT_OFFSET;
            requireHistory(opened.head(), proof.sequence());
            // A sink can start at a later segment, with a chain head that it was given.
            nodes = proof.nodes().stream()
                    .filter(node -> nodes == null
                            || nodes.stream().anyMatch(earlier -> earlier.id().equals(node.id())))
                    .toList();
            FrameProof.require(!nodes.isEmpty(), "no node has signed all its frames");
            chain.append(receipt, ReceiptLayout.LENGTH, 1);
            delivery.begin(
                    (buffer, offset, length, header) -> {
                        final byte[] data = new byte[length];
                        buffer.getBytes(offset, data);
                        proven = new MessageProof(
                                proof.streamId(),
                                header.number(),
                                header.timeMs(),
                                ByteBuffer.wrap(data).asReadOnlyBuffer(),
                                nodes);
                    },
                    1);
            if (MessageLayout.isBlock(frame)) {
                loadCodec();
            }
            decoder.decode(frame, receipt);
            delivery.end();
            messageCount += MessageLayout.count(frame);
            FrameProof.require(
                    proven == null ? decoder.hasPartial() : proven.number() == number,
                    "its frames do not contain message " + number);
        }

        private static void loadCodec() {
            try {
                ZstdCodec.load();
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** After a failback, a node can have signed two histories. A proof must not join their frames. */
        private void requireHistory(final SignedHead head, final long sequence) {
            if (lastHead == null) {
                chain.reset(sequence, chainHead);
            } else {
                final boolean startsSegment = sequence == head.firstSequence();
                final boolean continues = startsSegment
                        ? head.streamId().equals(lastHead.streamId())
                                && head.chainHead().equals(Digest.read(chain.head(), 0))
                        : head.isOfSegment(lastHead) && head.tree().equals(lastHead.tree());
                FrameProof.require(continues && sequence == chain.length(), "its frames are not of one history");
                spansSegments |= startsSegment;
            }
            lastHead = head;
        }
    }
}
