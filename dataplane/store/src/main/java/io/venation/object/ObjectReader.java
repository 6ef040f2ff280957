package io.venation.object;

import static io.venation.object.internal.ObjectLayout.BODY_OFFSET;
import static io.venation.object.internal.ObjectLayout.REFERENCE_LENGTH;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.internal.FrameLoader;
import io.venation.object.internal.ObjectLayout;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Objects;

/**
 * Reads any range of bytes from a file.
 *
 * <p>It copies and checks each node before it uses it. A verifying reader also compares each frame with its digest, up
 * to 16 chunks per kernel call. One thread: the one that uses the source. Allocates nothing after construction, except
 * a buffer in the first call of {@link #transferTo}.
 */
public final class ObjectReader {
    private static final long STAGE_LENGTH = (long) FrameLoader.MAX_COUNT * LatticeFrame.LENGTH;

    private final FrameLoader loader;
    private final NodeCursor cursor;
    private final MemorySegment frames = Arena.ofAuto().allocate(STAGE_LENGTH, 64);
    /** Holds the bytes on their way to a channel. Null until the first {@link #transferTo}. */
    private ByteBuffer transferBuffer;
    /** End of the last read, or −1. */
    private long lastEnd = -1;

    private ObjectReader(final FrameSource source, final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        loader = new FrameLoader(Objects.requireNonNull(source, "source"), kernels, digestAlgorithm);
        cursor = new NodeCursor(loader, ObjectLayout.FILE_MAGIC);
    }

    /**
     * Creates a reader that compares each frame with its digest. Use it for frames from a disk or from another process.
     *
     * @param source          provides the frames.
     * @param kernels         hash kernels of the calling thread.
     * @param digestAlgorithm the hash function of the digests.
     * @return the reader.
     */
    public static ObjectReader verifying(
            final FrameSource source, final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        return new ObjectReader(
                source,
                Objects.requireNonNull(kernels, "kernels"),
                Objects.requireNonNull(digestAlgorithm, "digestAlgorithm"));
    }

    /**
     * Creates a reader that does not hash frames. Use it only if the source verifies them, or if this process wrote
     * them to memory.
     *
     * @param source provides the frames.
     * @return the reader.
     */
    public static ObjectReader trusting(final FrameSource source) {
        return new ObjectReader(source, null, null);
    }

    /**
     * Opens a file.
     *
     * @param root its root.
     * @throws ObjectDamageException if the root is missing or is not a file.
     */
    public void open(final Digest root) {
        cursor.open(root);
        lastEnd = -1;
    }

    /**
     * Returns the length of the file in bytes, as the root gives it. The reader checks the other nodes against it.
     *
     * @return ≥ 0.
     */
    public long length() {
        return cursor.length();
    }

    /**
     * Reads a range.
     *
     * @param offset position of the first byte, ≥ 0.
     * @param target absolute address of the memory that receives the bytes.
     * @param length number of bytes, ≥ 0.
     * @return the number of bytes read. It is less than {@code length} only at the end of the file, and 0 from there
     *     on.
     * @throws ObjectDamageException if a frame is missing or invalid. The content of {@code target} is then undefined.
     */
    public long read(final long offset, final long target, final long length) {
        if (offset < 0 || length < 0) {
            throw new IllegalArgumentException("offset=" + offset + " length=" + length + ": not ≥ 0");
        }
        final long wanted = Math.min(length, Math.max(0, length() - offset));
        if (cursor.rootLevel() == 0) {
            OffHeap.copy(cursor.node(0) + BODY_OFFSET + offset, target, wanted);
        } else {
            for (long done = 0; done < wanted; ) {
                done += readRun(offset + done, target + done, wanted - done);
            }
        }
        Reference.reachabilityFence(this);
        return wanted;
    }

    /**
     * Reads a range into the remaining bytes of a buffer and advances its position.
     *
     * @param offset position of the first byte, ≥ 0.
     * @param target a direct buffer.
     * @return the number of bytes read, as for {@link #read(long, long, long)}.
     */
    public int read(final long offset, final ByteBuffer target) {
        final MemorySegment segment = MemorySegment.ofBuffer(target);
        if (!segment.isNative() || segment.isReadOnly()) {
            throw new IllegalArgumentException("target=" + target + ": must be direct and writable");
        }
        final int count = (int) read(offset, segment.address(), segment.byteSize());
        target.position(target.position() + count);
        return count;
    }

    /**
     * Writes a range to a channel.
     *
     * @param offset position of the first byte, ≥ 0.
     * @param length number of bytes, ≥ 0.
     * @param target a blocking channel.
     * @return the number of bytes written. It is less than {@code length} only at the end of the file.
     * @throws IOException if the channel throws it.
     */
    public long transferTo(final long offset, final long length, final WritableByteChannel target) throws IOException {
        if (transferBuffer == null) {
            transferBuffer = ByteBuffer.allocateDirect((int) STAGE_LENGTH);
        }
        long done = 0;
        while (done < length) {
            transferBuffer.clear().limit((int) Math.min(length - done, STAGE_LENGTH));
            if (read(offset + done, transferBuffer) == 0) {
                break;
            }
            transferBuffer.flip();
            done += transferBuffer.remaining();
            while (transferBuffer.hasRemaining()) {
                target.write(transferBuffer);
            }
        }
        return done;
    }

    /** Reads from adjacent chunks below one node, as many as one kernel call can hash. */
    private long readRun(final long offset, final long target, final long length) {
        cursor.seek(1, offset);
        final long node = cursor.node(1);
        final long nodeStart = cursor.start(1);
        final int first = NodeCursor.indexOf(node, offset - nodeStart);
        final long end = offset + length - nodeStart;
        int count = 1;
        while (count < FrameLoader.MAX_COUNT
                && first + count < ObjectLayout.count(node)
                && ObjectLayout.referenceStart(node, first + count) < end) {
            count++;
        }
        if (offset == lastEnd) { // the caller reads one part after the other
            final int next = first + count;
            loader.expect(ObjectLayout.referenceDigest(node, next), REFERENCE_LENGTH, ObjectLayout.count(node) - next);
            expectNextNode(offset);
        }
        if (loader.isVerifying()) {
            loader.load(ObjectLayout.referenceDigest(node, first), REFERENCE_LENGTH, count, frames.address());
        }
        long done = 0;
        for (int i = 0; i < count; i++) {
            final long digest = ObjectLayout.referenceDigest(node, first + i);
            final long chunk =
                    loader.isVerifying() ? frames.address() + (long) i * LatticeFrame.LENGTH : loader.view(digest);
            final long chunkStart = nodeStart + ObjectLayout.referenceStart(node, first + i);
            final int chunkLength = (int) (nodeStart + ObjectLayout.referenceEnd(node, first + i) - chunkStart);
            if (!OffHeap.isZero(chunk + chunkLength, LatticeFrame.LENGTH - chunkLength)) {
                throw new ObjectDamageException(ObjectFault.NOT_ZERO, Digest.read(digest));
            }
            final int from = (int) (offset + done - chunkStart);
            final long step = Math.min(length - done, chunkLength - from);
            OffHeap.copy(chunk + from, target + done, step);
            done += step;
        }
        lastEnd = offset + done;
        return done;
    }

    /** Announces the node of level 1 after the one that contains an offset. Otherwise a remote source would pause after each node. */
    private void expectNextNode(final long offset) {
        if (cursor.rootLevel() > 1) {
            final long parent = cursor.node(2);
            final int next = NodeCursor.indexOf(parent, offset - cursor.start(2)) + 1;
            if (next < ObjectLayout.count(parent)) {
                loader.expectNode(ObjectLayout.referenceDigest(parent, next));
            }
        }
    }
}
