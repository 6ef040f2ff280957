package io.venation.transfer;

import io.venation.aeron.FrameBatch;
import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.source.FileTreeWalk;
import io.venation.file.internal.source.LiveFile;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.transfer.ChunkedFileBeginEncoder;
import io.venation.internal.codec.transfer.FileAbortEncoder;
import io.venation.internal.codec.transfer.FileBeginEncoder;
import io.venation.internal.codec.transfer.FileEndEncoder;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.Session;
import io.venation.session.SessionException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Sends the file at which a walk stands, whole or as chunks. If the file fails or changes, the receiver is told to abandon it, and the walk
 * repeats or reports it.
 *
 * <p>One thread: the sending agent. Allocates nothing per frame.
 */
final class OutboundFile implements AutoCloseable {
    /** A change alters about six chunks, so offers for a file of this length would only add a round trip. */
    private static final long WHOLE_LENGTH_LIMIT = 6L * LatticeFrame.LENGTH;

    private enum Phase {
        IDLE,
        OPEN,
        FRAMES,
        CHUNKS,
        END,
        ABORTED
    }

    private final Session session;
    private final FrameOutput frames;
    private final FileTreeWalk walk;
    private final SendOptions options;
    private final CopiedModes modes;
    /** Null unless the transfer is incremental. */
    private final OutboundChunks chunks;

    private final BiConsumer<byte[], EntryState> onSent;
    private final LiveFile file;
    private final FileHash fileHash;
    private final byte[] hash = new byte[FrameKernels.DIGEST_LENGTH];
    private final FileBeginEncoder fileBegin = new FileBeginEncoder();
    private final FileEndEncoder fileEnd = new FileEndEncoder();
    private Phase phase = Phase.IDLE;
    private byte[] path;
    private boolean hasOldCopy;
    private Predicate<EntryState> isExpected;
    private long position;

    OutboundFile(
            final Session session,
            final FrameOutput frames,
            final FileTreeWalk walk,
            final SendOptions options,
            final CopiedModes modes,
            final FileHash fileHash,
            final OutboundChunks chunks,
            final BiConsumer<byte[], EntryState> onSent) {
        this.session = session;
        this.frames = frames;
        this.walk = walk;
        this.options = options;
        this.modes = modes;
        this.fileHash = fileHash;
        this.chunks = chunks;
        this.onSent = onSent;
        file = new LiveFile(walk);
        file.revealMappedWrites(); // the receiver records the stamps
    }

    /** Begins a file. Sends nothing if the file that it opens is not the expected one. */
    void begin(final byte[] path, final boolean hasOldCopy, final Predicate<EntryState> isExpected) {
        this.isExpected = isExpected;
        this.path = path;
        this.hasOldCopy = hasOldCopy;
        phase = Phase.OPEN;
    }

    boolean isIdle() {
        return phase == Phase.IDLE;
    }

    /** Returns the bytes of the current file that were read. */
    long position() {
        return position;
    }

    int doWork() {
        if (!frames.flush() || (phase != Phase.CHUNKS && session.flush() == 0)) {
            return 0;
        }
        return switch (phase) {
            case IDLE, ABORTED -> 0;
            case OPEN -> open();
            case FRAMES -> sendFrames();
            case CHUNKS -> sendChunks();
            case END -> end();
        };
    }

    private int open() {
        switch (file.begin()) {
            case PENDING -> {}
            case DISCARD -> phase = Phase.IDLE;
            case OK -> {
                if (isExpected.test(file.state())) {
                    announce(file.state().size());
                } else {
                    file.close();
                    phase = Phase.IDLE;
                }
            }
        }
        return 1;
    }

    private void announce(final long length) {
        fileHash.begin(length);
        if (hasOldCopy && length > WHOLE_LENGTH_LIMIT) {
            session.out().begin(new ChunkedFileBeginEncoder()).length(length).putPath(path, 0, path.length);
            chunks.begin();
            phase = Phase.CHUNKS;
        } else {
            session.out()
                    .begin(fileBegin)
                    .length(length)
                    .firstSequence(frames.count())
                    .putPath(path, 0, path.length);
            phase = length == 0 ? Phase.END : Phase.FRAMES;
        }
        session.out().end();
    }

    private int sendChunks() {
        if (chunks.isDone()) {
            phase = Phase.END;
            return 1;
        }
        position = chunks.position();
        return chunks.doWork(file, fileHash);
    }

    private int sendFrames() {
        final long length = file.state().size();
        final FrameBatch batch =
                frames.claim((int) Math.min(FrameBatch.LIMIT, Math.ceilDiv(length - position, LatticeFrame.LENGTH)));
        if (batch == null) {
            return 0;
        }
        try {
            if (!fill(batch, length)) {
                batch.abort();
                phase = Phase.END;
                return 1;
            }
            batch.seal();
        } catch (final RuntimeException e) {
            batch.abort();
            throw e;
        }
        if (position == length) {
            phase = Phase.END;
        }
        fileHash.add(frames.receipts() + ReceiptLayout.DIGEST_OFFSET, SealedFrameLayout.STRIDE, batch.count());
        return frames.commit();
    }

    /** Returns false if the file has failed. */
    private boolean fill(final FrameBatch batch, final long fileLength) {
        final int count = batch.count();
        final ByteBuffer[] payloads = batch.byteBuffers();
        for (int i = 0; i < count; i++) {
            final int length = (int) Math.min(LatticeFrame.LENGTH, fileLength - position);
            payloads[i].limit(payloads[i].position() + length);
            batch.payloadLength(i, length);
            position += length;
        }
        while (payloads[count - 1].hasRemaining()) {
            if (file.read(payloads, 0, count) < 0) {
                return false;
            }
        }
        return true;
    }

    private int end() {
        switch (file.end()) {
            case PENDING -> {}
            case DISCARD -> abort();
            case OK -> confirm(file.state());
        }
        return 1;
    }

    private void confirm(final EntryState state) {
        fileHash.end(hash);
        final Instant modified = state.modified();
        final int mode = modes.ofFile(walk, file);
        session.out()
                .begin(fileEnd)
                .length(state.size())
                .mode(modes.countNarrowed(mode, options.mode(mode, state.gid())))
                .modifiedSeconds(modified.getEpochSecond())
                .modifiedNanos(modified.getNano())
                .stamp(file.isSettled() ? options.stamp(state) : TransferProtocol.NO_STAMP)
                .uid(options.uid(state))
                .gid(options.gid(state))
                .putHash(hash, 0, hash.length);
        session.out().end();
        position = 0;
        phase = Phase.IDLE;
        onSent.accept(path, state);
    }

    /** The next file waits for the reply. Its frames could overtake this message, and would then count as the rest of this file. */
    private void abort() {
        session.out().begin(new FileAbortEncoder()).frameCount(frames.count());
        session.out().end();
        position = 0;
        phase = Phase.ABORTED;
    }

    void onAbortReply(final long frameCount) {
        if (phase != Phase.ABORTED || frameCount != frames.count()) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION, "the receiver has abandoned a file without a request");
        }
        phase = Phase.IDLE;
    }

    @Override
    public void close() {
        file.close();
    }
}
