package io.venation.object.internal;

import static io.venation.object.internal.ObjectLayout.DIGEST_LENGTH;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.ObjectDamageException;
import io.venation.object.ObjectFault;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import io.venation.store.internal.DigestVerifier;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;

/**
 * Copies frames from a source into local memory, where no other thread or process can change them, and compares them
 * with their digests unless the source already does.
 *
 * <p>One thread, that of the source. Allocates nothing after construction.
 */
public final class FrameLoader {
    public static final int MAX_COUNT = 16;

    private final FrameSource source;
    /** Null if the source verifies the frames. */
    private final DigestVerifier verifier;
    /** Digests of the frames that the source is to provide at once. */
    private final MemorySegment wanted = Arena.ofAuto().allocate((long) MAX_COUNT * DIGEST_LENGTH, Long.BYTES);

    private final FrameSource.Sink sink = this::receive;
    private long target;
    /** Mask of the frames that the source has provided. */
    private long received;

    /**
     * Creates a loader.
     *
     * @param source          provides the frames.
     * @param kernels         of the caller's thread; null if the frames need no verification, because the source
     *                        verifies them or because they were just verified.
     * @param digestAlgorithm the hash that computes the digests; null if {@code kernels} is.
     */
    public FrameLoader(final FrameSource source, final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        this.source = Objects.requireNonNull(source, "source");
        verifier = kernels == null ? null : new DigestVerifier(kernels, digestAlgorithm);
    }

    public boolean isVerifying() {
        return verifier != null;
    }

    /** Returns the address of a frame in the source, without copying or verifying it. */
    public long view(final long digest) {
        final long frame = source.get(digest);
        if (frame == FrameSource.NOT_FOUND) {
            throw new ObjectDamageException(ObjectFault.MISSING_FRAME, Digest.read(digest));
        }
        return frame;
    }

    /**
     * Copies a frame and verifies the copy.
     *
     * @param digest absolute address of the 32-byte digest. It must not be in the memory that receives the frame.
     * @param frame  absolute address of the 12,288 bytes that receive the frame.
     * @return {@link ObjectFault#NONE}, {@link ObjectFault#MISSING_FRAME} or {@link ObjectFault#WRONG_ADDRESS}.
     */
    public ObjectFault load(final long digest, final long frame) {
        final long view = source.get(digest);
        if (view == FrameSource.NOT_FOUND) {
            return ObjectFault.MISSING_FRAME;
        }
        OffHeap.copy(view, frame, LatticeFrame.LENGTH);
        return verifier == null || verifier.verify(frame, digest) ? ObjectFault.NONE : ObjectFault.WRONG_ADDRESS;
    }

    /**
     * Requests frames at once, copies them, and verifies them in one kernel call.
     *
     * @param digests absolute address of the first digest.
     * @param stride  bytes from one digest to the next.
     * @param count   number of frames, 0..{@link #MAX_COUNT}.
     * @param frames  absolute address of the memory that receives the frames.
     * @throws ObjectDamageException for the first frame that is missing or does not match its digest.
     */
    public void load(final long digests, final int stride, final int count, final long frames) {
        for (int i = 0; i < count; i++) {
            OffHeap.copy(digests + (long) i * stride, wanted.address() + (long) i * DIGEST_LENGTH, DIGEST_LENGTH);
        }
        target = frames;
        received = 0;
        source.fetch(wanted.address(), count, sink);
        requireAll(received, ObjectFault.MISSING_FRAME, digests, stride, count);
        if (verifier != null) {
            requireAll(
                    verifier.verify(frames, count, digests, stride), ObjectFault.WRONG_ADDRESS, digests, stride, count);
        }
    }

    /** Tells the source which frames will probably be loaded next. */
    public void expect(final long digests, final int stride, final int count) {
        source.expect(digests, stride, count);
    }

    /** Calls {@link FrameSource#expectNode}. */
    public void expectNode(final long digest) {
        source.expectNode(digest);
    }

    private void receive(final int index, final long frame) {
        OffHeap.copy(frame, target + (long) index * LatticeFrame.LENGTH, LatticeFrame.LENGTH);
        received |= 1L << index;
    }

    private static void requireAll(
            final long good, final ObjectFault fault, final long digests, final int stride, final int count) {
        final int first = Long.numberOfTrailingZeros(~good);
        if (first < count) {
            throw new ObjectDamageException(fault, Digest.read(digests + (long) first * stride));
        }
    }
}
