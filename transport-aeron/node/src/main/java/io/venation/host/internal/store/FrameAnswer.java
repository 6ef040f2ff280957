package io.venation.host.internal.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.internal.codec.node.FramesReadDecoder;
import io.venation.internal.codec.node.FramesReadEncoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.MessageHeaderEncoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.internal.MessageOutput;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Answers the request for a frame. All frames that arrive from other processes pass {@link #verified}, before any cache or disk has them.
 *
 * @param digest of the frame.
 * @param frame  12,288 bytes; null if the sender does not have the frame.
 */
public record FrameAnswer(Digest digest, byte[] frame) {
    /** Most frames in a message. They share one call of the hash kernel, and one switch of threads at the receiver. */
    static final int MESSAGE_LIMIT = 4;

    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;

    /** Hashers that no thread uses now. Each connection has a virtual thread, so they cannot belong to threads. */
    private static final Queue<Hasher> HASHERS = new ConcurrentLinkedQueue<>();

    private static final class Hasher {
        private final FrameKernels kernels = Kernels.select();
        private final MemorySegment memory =
                Arena.ofAuto().allocate((long) MESSAGE_LIMIT * (LatticeFrame.LENGTH + DIGEST_LENGTH), 64);

        /** Returns the digests of up to {@link #MESSAGE_LIMIT} frames. */
        List<Digest> hash(final List<byte[]> frames) {
            final long first = memory.address();
            final long digests = first + (long) MESSAGE_LIMIT * LatticeFrame.LENGTH;
            for (int i = 0; i < frames.size(); i++) {
                OffHeap.put(first + (long) i * LatticeFrame.LENGTH, frames.get(i), 0, LatticeFrame.LENGTH);
            }
            kernels.digests(DigestAlgorithm.BLAKE3, first, LatticeFrame.LENGTH, frames.size(), digests, DIGEST_LENGTH);
            final List<Digest> hashes = new ArrayList<>();
            for (int i = 0; i < frames.size(); i++) {
                hashes.add(Digest.read(digests + (long) i * DIGEST_LENGTH));
            }
            return hashes;
        }
    }

    /** Sends answers in few messages. Does nothing if the connection is lost. */
    public static void send(final MessageOutput output, final List<FrameAnswer> answers) {
        try {
            for (int from = 0, to; from < answers.size(); from = to) {
                final boolean isMissing = answers.get(from).frame == null;
                to = from + 1;
                while (to < Math.min(answers.size(), from + MESSAGE_LIMIT)
                        && (answers.get(to).frame == null) == isMissing) {
                    to++;
                }
                output.send(encode(answers.subList(from, to), isMissing));
            }
        } catch (final IOException e) {
            // the receiver has gone
        }
    }

    private static int framesOffset(final int count) {
        return MessageHeaderEncoder.ENCODED_LENGTH
                + FramesReadEncoder.BLOCK_LENGTH
                + FramesReadEncoder.digestsHeaderLength()
                + count * DIGEST_LENGTH
                + FramesReadEncoder.framesHeaderLength();
    }

    private static byte[] encode(final List<FrameAnswer> answers, final boolean isMissing) {
        final int framesLength = isMissing ? 0 : answers.size() * LatticeFrame.LENGTH;
        final byte[] digests = new byte[answers.size() * DIGEST_LENGTH];
        for (int i = 0; i < answers.size(); i++) {
            answers.get(i).digest.write(digests, i * DIGEST_LENGTH);
        }
        final int framesOffset = framesOffset(answers.size());
        final byte[] message = new byte[framesOffset + framesLength];
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        new FramesReadEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .putDigests(digests, 0, digests.length);
        // the encoder would need all frames in one array
        buffer.putInt(
                framesOffset - FramesReadEncoder.framesHeaderLength(), framesLength, FramesReadEncoder.BYTE_ORDER);
        for (int i = 0; i < framesLength / LatticeFrame.LENGTH; i++) {
            buffer.putBytes(framesOffset + i * LatticeFrame.LENGTH, answers.get(i).frame);
        }
        return message;
    }

    /** Returns up to four digests of a message. The list is empty if the message cannot be decoded. */
    public static List<Digest> digests(final DirectBuffer message, final int length) {
        try {
            final FramesReadDecoder decoder = new FramesReadDecoder()
                    .wrapAndApplyHeader(new UnsafeBuffer(message, 0, length), 0, new MessageHeaderDecoder());
            return DigestCodec.digests(decoder.digestsLength(), MESSAGE_LIMIT, decoder::getDigests);
        } catch (final IllegalArgumentException | IndexOutOfBoundsException e) {
            return List.of();
        }
    }

    /** Returns whether a message contains the frames of its digests. Otherwise the sender does not have them. */
    static boolean hasFrames(final int digestCount, final int length) {
        return length - framesOffset(digestCount) == digestCount * LatticeFrame.LENGTH;
    }

    /** Decodes a message. A frame that does not have its digest counts as missing. Any thread. */
    public static List<FrameAnswer> verified(final DirectBuffer message, final int length) {
        final List<Digest> digests = digests(message, length);
        final int framesOffset = framesOffset(digests.size());
        final List<byte[]> frames = new ArrayList<>();
        if (hasFrames(digests.size(), length)) {
            for (int i = 0; i < digests.size(); i++) {
                frames.add(new byte[LatticeFrame.LENGTH]);
                message.getBytes(framesOffset + i * LatticeFrame.LENGTH, frames.getLast());
            }
        }
        final Hasher unused = HASHERS.poll();
        final Hasher hasher = unused == null ? new Hasher() : unused;
        final List<Digest> hashes = hasher.hash(frames);
        HASHERS.add(hasher);

        final List<FrameAnswer> answers = new ArrayList<>();
        for (int i = 0; i < digests.size(); i++) {
            final boolean isValid = i < hashes.size() && hashes.get(i).equals(digests.get(i));
            answers.add(new FrameAnswer(digests.get(i), isValid ? frames.get(i) : null));
        }
        return answers;
    }
}
