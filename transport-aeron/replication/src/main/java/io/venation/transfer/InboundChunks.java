package io.venation.transfer;

import io.venation.aeron.FrameBlock;
import io.venation.aeron.internal.stream.FrameImage;
import io.venation.file.internal.target.FileSink;
import io.venation.file.internal.target.OldChunks;
import io.venation.file.internal.target.TargetFileTree;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.transfer.OfferDecoder;
import io.venation.internal.codec.transfer.OfferReplyEncoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Assembles a changed file from offered chunks. It takes those of the old copy from there, and requests the others. Each chunk is compared
 * with its offered digest before it is written. One thread: the receiving agent.
 */
final class InboundChunks implements AutoCloseable {
    private static final int LIMIT = OfferWindow.LIMIT;
    private static final int DIGEST_LENGTH = OfferWindow.DIGEST_LENGTH;
    /** Chunks that one turn copies. */
    private static final int COPY_LIMIT = 32;
    /** The table of an old copy takes a byte for this many bytes of the file. */
    private static final int TABLE_RATIO = 256;

    private static final long TABLE_LENGTH_LIMIT = 64 << 20;

    private final Session session;
    private final FileHash hash;
    private final HeapBudget heap;
    private final OldChunks old;
    private final Arena arena = Arena.ofShared();
    // A ring of the chunks that are offered and not yet written.
    private final long digests =
            arena.allocate((long) LIMIT * DIGEST_LENGTH, Long.BYTES).address();
    private final char[] lengths = new char[LIMIT];
    private final boolean[] isWanted = new boolean[LIMIT];
    private long oldest;
    private long next;
    /** Null between files. */
    private FileSink file;

    private long unofferedBytes;
    private boolean isSearching;
    private long sharedCount;

    InboundChunks(final Session session, final FrameKernels kernels, final FileHash hash, final HeapBudget heap) {
        this.session = session;
        this.hash = hash;
        this.heap = heap;
        old = new OldChunks(kernels, session.peerSuite().digestAlgorithm());
    }

    void begin(final TargetFileTree target, final byte[] path, final FileSink file) {
        this.file = file;
        unofferedBytes = file.length();
        isSearching = heap.tryTake(Math.min(TABLE_LENGTH_LIMIT, target.oldLength(path) / TABLE_RATIO));
        if (isSearching) {
            target.openOldChunks(path, old);
        }
    }

    boolean isOpen() {
        return file != null;
    }

    boolean isReadyFor(final int templateId) {
        return templateId == OfferDecoder.TEMPLATE_ID
                ? !isSearching && next - oldest <= LIMIT - TransferProtocol.OFFER_LIMIT
                : oldest == next;
    }

    void onOffer(final OfferDecoder message) {
        final byte[] offered = ControlText.bytes(
                message.digestsLength(), TransferProtocol.OFFER_LIMIT * DIGEST_LENGTH, message::getDigests);
        final int count = offered.length / DIGEST_LENGTH;
        if (file == null
                || count == 0
                || offered.length % DIGEST_LENGTH != 0
                || message.lengthsLength() != count * Short.BYTES) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "an offer is malformed, or belongs to no file");
        }
        final ByteBuffer offeredLengths =
                ByteBuffer.allocate(count * Short.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        message.getLengths(offeredLengths.array(), 0, offeredLengths.capacity());
        final byte[] wanted = new byte[Math.ceilDiv(count, Byte.SIZE)];
        for (int i = 0; i < count; i++) {
            final char length = offeredLengths.getChar();
            if (length == 0 || length > Math.min(LatticeFrame.LENGTH, unofferedBytes)) {
                throw new SessionException(
                        FailureCode.PROTOCOL_VIOLATION, "a chunk of " + (int) length + " bytes does not fit its file");
            }
            unofferedBytes -= length;
            OffHeap.put(digest(next), offered, i * DIGEST_LENGTH, DIGEST_LENGTH);
            hash.add(digest(next), DIGEST_LENGTH, 1);
            lengths[index(next)] = length;
            isWanted[index(next)] = !old.has(digest(next));
            if (isWanted[index(next++)]) {
                wanted[i / Byte.SIZE] |= (byte) (1 << (i % Byte.SIZE));
            }
        }
        session.out().begin(new OfferReplyEncoder()).count(count).putFrames(wanted, 0, wanted.length);
        session.out().end();
    }

    /** Reads a part of the old copy, or copies chunks from it. Returns the work done. */
    int doWork() throws IOException {
        if (isSearching) {
            isSearching = !old.step();
            return 1;
        }
        int count = 0;
        while (count < COPY_LIMIT && oldest < next && !isWanted[index(oldest)]) {
            old.copy(digest(oldest), lengths[index(oldest)], file);
            oldest++;
            count++;
        }
        sharedCount += count;
        return count;
    }

    /** Returns the number of requested chunks that continue the file, at most a batch. */
    int expectedFrames() {
        int count = 0;
        while (count < FrameImage.BATCH_LIMIT && oldest + count < next && isWanted[index(oldest + count)]) {
            count++;
        }
        return count;
    }

    /** Writes requested chunks. Returns null, or the reason for a rejection. */
    String put(final FrameBlock block) throws IOException {
        final ByteBuffer[] payloads = block.byteBuffers();
        for (int i = 0; i < block.count(); i++) {
            final long digest = block.receipts() + (long) i * block.receiptStride() + ReceiptLayout.DIGEST_OFFSET;
            if (!OffHeap.isSame(digest, digest(oldest), DIGEST_LENGTH)) {
                return "its digest is " + Digest.read(digest) + ", expected " + Digest.read(digest(oldest));
            }
            if (block.payloadLength(i) != LatticeFrame.LENGTH) {
                return "payload length " + block.payloadLength(i) + ", expected " + LatticeFrame.LENGTH;
            }
            file.write(payloads[i].limit(payloads[i].position() + lengths[index(oldest++)]));
        }
        return null;
    }

    /** Releases the old copy. */
    void end() {
        file = null;
        isSearching = false;
        old.close();
        heap.close();
    }

    /** Returns the number of chunks that old copies have supplied. */
    long sharedCount() {
        return sharedCount;
    }

    private static int index(final long position) {
        return (int) (position % LIMIT);
    }

    private long digest(final long position) {
        return digests + (long) index(position) * DIGEST_LENGTH;
    }

    @Override
    public void close() {
        end();
        arena.close();
    }
}
