package io.venation.transfer;

import io.venation.aeron.FrameBlock;
import io.venation.aeron.internal.stream.FrameImage;
import io.venation.file.internal.Owner;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.target.FileCommitter;
import io.venation.file.internal.target.FileSink;
import io.venation.file.internal.target.TargetFileTree;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.transfer.BooleanType;
import io.venation.internal.codec.transfer.ChangeCheckDecoder;
import io.venation.internal.codec.transfer.ChangeCheckReplyEncoder;
import io.venation.internal.codec.transfer.ChunkedFileBeginDecoder;
import io.venation.internal.codec.transfer.DirectoryBeginDecoder;
import io.venation.internal.codec.transfer.DirectoryEndDecoder;
import io.venation.internal.codec.transfer.ExcludeDecoder;
import io.venation.internal.codec.transfer.FileAbortDecoder;
import io.venation.internal.codec.transfer.FileAbortReplyEncoder;
import io.venation.internal.codec.transfer.FileBeginDecoder;
import io.venation.internal.codec.transfer.FileCheckDecoder;
import io.venation.internal.codec.transfer.FileCheckReplyEncoder;
import io.venation.internal.codec.transfer.FileEndDecoder;
import io.venation.internal.codec.transfer.HardLinkDecoder;
import io.venation.internal.codec.transfer.KeepDecoder;
import io.venation.internal.codec.transfer.OfferDecoder;
import io.venation.internal.codec.transfer.ScanEndDecoder;
import io.venation.internal.codec.transfer.ScanEntryDecoder;
import io.venation.internal.codec.transfer.SymbolicLinkDecoder;
import io.venation.internal.codec.transfer.TransferEndDecoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Writes a received file or directory. Each file gets its name only when it is verified and durable.
 *
 * <p>One thread: the receiving agent. {@link FileCommitter} calls fsync on its own threads.
 */
final class InboundFiles implements InboundContent {
    private final Session session;
    private final TargetFileTree target;
    private final FrameInput frames;
    private final FileHash fileHash;
    private final FileCommitter committer = new FileCommitter();
    private final byte[] hash = new byte[FrameKernels.DIGEST_LENGTH];
    private final byte[] expected = new byte[FrameKernels.DIGEST_LENGTH];
    private final InboundRequest request;
    /** Null unless the transfer is incremental. */
    private final InboundChunks chunks;

    private FileSink file;
    /** Frames of an abandoned file that are still to come. */
    private long abandonedFrames;

    private long unchangedCount;
    private long fileCount;
    private long byteCount;
    private boolean isDeleting;
    private boolean isEnded;

    InboundFiles(
            final Session session,
            final InboundRequest request,
            final TargetFileTree target,
            final FrameInput frames,
            final FrameKernels kernels) {
        this.session = session;
        this.target = target;
        this.frames = frames;
        fileHash = new FileHash(kernels);
        this.request = request;
        chunks = request.has(TransferFeature.INCREMENTAL)
                ? new InboundChunks(session, kernels, fileHash, request.heap().share())
                : null;
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        final boolean hasFrames = expectedFrames() == 0 || (templateId == FileAbortDecoder.TEMPLATE_ID && file != null);
        return !isDeleting
                && (isChunked() ? chunks.isReadyFor(templateId) : hasFrames)
                && committer.hasRoom()
                && request.flush();
    }

    private boolean isChunked() {
        return chunks != null && chunks.isOpen();
    }

    @Override
    public int doWork() throws IOException {
        if (isDeleting) {
            isDeleting = !target.deleteSurplus();
            return 1;
        }
        final int work = isChunked() ? chunks.doWork() : 0;
        if (file != null && file.isForceDue()) {
            committer.force(file);
        }
        return work;
    }

    @Override
    public boolean isWaitingForDisk() {
        return !committer.hasRoom();
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset)
            throws IOException {
        final int blockLength = header.blockLength();
        final int version = header.version();
        request.requireRequested(header);
        switch (header.templateId()) {
            case DirectoryBeginDecoder.TEMPLATE_ID -> {
                final DirectoryBeginDecoder message =
                        new DirectoryBeginDecoder().wrap(buffer, offset, blockLength, version);
                requireNoFile();
                target.makeDirectory(
                        request.entry(message.pathLength(), message::getPath),
                        message.mode(),
                        request.owner(0, message.gid(), message.mode()));
            }
            case FileBeginDecoder.TEMPLATE_ID ->
                onFileBegin(new FileBeginDecoder().wrap(buffer, offset, blockLength, version));
            case FileEndDecoder.TEMPLATE_ID ->
                onFileEnd(new FileEndDecoder().wrap(buffer, offset, blockLength, version));
            case SymbolicLinkDecoder.TEMPLATE_ID -> {
                final SymbolicLinkDecoder message =
                        new SymbolicLinkDecoder().wrap(buffer, offset, blockLength, version);
                requireNoFile();
                final FileTime modified = EntryFields.modified(message.modifiedSeconds(), message.modifiedNanos());
                final byte[] path = request.entry(message.pathLength(), message::getPath);
                target.deferLink(
                        path, EntryFields.linkText(message), modified, request.owner(message.uid(), message.gid()));
            }
            case DirectoryEndDecoder.TEMPLATE_ID -> {
                final DirectoryEndDecoder message =
                        new DirectoryEndDecoder().wrap(buffer, offset, blockLength, version);
                requireNoFile();
                target.deferDirectory(
                        request.entry(message.pathLength(), message::getPath),
                        message.mode(),
                        EntryFields.modified(message.modifiedSeconds(), message.modifiedNanos()),
                        request.owner(message.uid(), message.gid(), message.mode()));
            }
            case FileCheckDecoder.TEMPLATE_ID ->
                onFileCheck(new FileCheckDecoder().wrap(buffer, offset, blockLength, version));
            case TransferEndDecoder.TEMPLATE_ID ->
                onTransferEnd(new TransferEndDecoder().wrap(buffer, offset, blockLength, version));
            case FileAbortDecoder.TEMPLATE_ID ->
                onFileAbort(new FileAbortDecoder().wrap(buffer, offset, blockLength, version));
            case ChangeCheckDecoder.TEMPLATE_ID ->
                onChangeCheck(new ChangeCheckDecoder().wrap(buffer, offset, blockLength, version));
            case ChunkedFileBeginDecoder.TEMPLATE_ID ->
                onChunkedFileBegin(new ChunkedFileBeginDecoder().wrap(buffer, offset, blockLength, version));
            case OfferDecoder.TEMPLATE_ID ->
                chunks.onOffer(new OfferDecoder().wrap(buffer, offset, blockLength, version));
            case ExcludeDecoder.TEMPLATE_ID ->
                request.onExclude(new ExcludeDecoder().wrap(buffer, offset, blockLength, version));
            case KeepDecoder.TEMPLATE_ID -> {
                final KeepDecoder message = new KeepDecoder().wrap(buffer, offset, blockLength, version);
                target.keep(request.entry(message.pathLength(), message::getPath));
            }
            case ScanEntryDecoder.TEMPLATE_ID -> {
                final ScanEntryDecoder message = new ScanEntryDecoder().wrap(buffer, offset, blockLength, version);
                target.expect(request.entry(message.pathLength(), message::getPath));
            }
            case ScanEndDecoder.TEMPLATE_ID -> {
                requireNoFile();
                request.onScanEnd();
                target.confirmCompleteScan();
                isDeleting = true;
            }
            case HardLinkDecoder.TEMPLATE_ID -> {
                final HardLinkDecoder message = new HardLinkDecoder().wrap(buffer, offset, blockLength, version);
                requireNoFile();
                final byte[] path = request.entry(message.pathLength(), message::getPath);
                target.deferHardLink(path, EntryFields.path(message.originalLength(), message::getOriginal));
            }
            default -> throw InboundTransfer.unexpected(header);
        }
    }

    private void requireNoFile() {
        if (file != null) {
            throw outOfOrder(RawPath.printable(file.path()) + " is open");
        }
    }

    private static SessionException outOfOrder(final String state) {
        return new SessionException(FailureCode.PROTOCOL_VIOLATION, "control messages out of order: " + state);
    }

    private void onFileCheck(final FileCheckDecoder message) {
        requireNoFile();
        final long length = message.length();
        final int mode = message.mode();
        final FileTime modified = EntryFields.modified(message.modifiedSeconds(), message.modifiedNanos());
        final FileTime since = FileTime.fromMillis(System.currentTimeMillis() - message.elapsedMillis());
        final Owner owner = request.owner(message.uid(), message.gid(), mode);
        final byte[] path = request.entry(message.pathLength(), message::getPath);
        final boolean isInPlace = target.keepIfUnchanged(path, EntryFields.stamp(message.stamp()), owner)
                || target.isInPlace(path, length, mode, modified, since, owner);
        session.out().begin(new FileCheckReplyEncoder()).isInPlace(isInPlace ? BooleanType.T : BooleanType.F);
        session.out().end();
        session.flush();
    }

    private void onFileBegin(final FileBeginDecoder message) throws IOException {
        requireNoFile();
        if (message.firstSequence() != frames.count() || message.length() < 0) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION,
                    "file announced at sequence=" + message.firstSequence() + " with length=" + message.length()
                            + ": expected sequence=" + frames.count());
        }
        file = target.beginFile(request.entry(message.pathLength(), message::getPath), message.length());
        fileHash.begin(message.length());
    }

    private void onChangeCheck(final ChangeCheckDecoder message) {
        final ByteBuffer files = ByteBuffer.wrap(ControlText.bytes(
                        message.filesLength(), TransferProtocol.CHECK_LENGTH_LIMIT, message::getFiles))
                .order(ByteOrder.LITTLE_ENDIAN);
        final byte[] states = new byte[files.capacity() / TransferProtocol.CHECK_HEADER_LENGTH];
        int count = 0;
        try {
            while (files.hasRemaining()) {
                final long stamp = files.getLong();
                final Owner owner = request.owner(files.getInt(), files.getInt());
                final byte[] path = new byte[files.getChar()];
                files.get(path);
                states[count++] = state(path, stamp, owner);
            }
        } catch (final BufferUnderflowException _) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "a list of files is malformed");
        }
        session.out().begin(new ChangeCheckReplyEncoder()).putStates(states, 0, count);
        session.out().end();
    }

    private byte state(final byte[] path, final long stamp, final Owner owner) {
        if (!target.keepIfUnchanged(path, EntryFields.stamp(stamp), owner)) {
            return target.oldLength(path) > 0 ? TransferProtocol.CHANGED : TransferProtocol.MISSING;
        }
        request.countEntry();
        unchangedCount++;
        return TransferProtocol.UNCHANGED;
    }

    private void onChunkedFileBegin(final ChunkedFileBeginDecoder message) throws IOException {
        requireNoFile();
        if (message.length() < 0) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION, "file announced with length=" + message.length());
        }
        final byte[] path = request.entry(message.pathLength(), message::getPath);
        file = target.beginFile(path, message.length());
        fileHash.begin(message.length());
        chunks.begin(target, path, file);
    }

    private void onFileAbort(final FileAbortDecoder message) {
        abandonedFrames = message.frameCount() - frames.count();
        if (file == null || abandonedFrames < 0 || abandonedFrames > (isChunked() ? 0 : file.remainingFrames())) {
            throw outOfOrder("no open file can end at sequence " + message.frameCount());
        }
        file.discard();
        endFile();
        session.out().begin(new FileAbortReplyEncoder()).frameCount(message.frameCount());
        session.out().end();
    }

    private void endFile() {
        file = null;
        if (isChunked()) {
            chunks.end();
        }
    }

    private void onFileEnd(final FileEndDecoder message) {
        if (file == null) {
            throw outOfOrder("no file is open");
        }
        message.getHash(expected, 0, expected.length);
        fileHash.end(hash);
        if (message.length() != file.length() || file.remainingBytes() > 0 || !Arrays.equals(hash, expected)) {
            throw new SessionException(RawPath.printable(file.path()) + ": its hash differs from the sender's");
        }
        fileCount++;
        byteCount += file.length();
        file.owner(request.owner(message.uid(), message.gid(), message.mode()));
        file.stamp(request.indexStamp(message.stamp()));
        committer.commit(
                file, message.mode(), EntryFields.modified(message.modifiedSeconds(), message.modifiedNanos()));
        endFile();
    }

    private void onTransferEnd(final TransferEndDecoder message) {
        requireNoFile();
        if (message.frameCount() != frames.count()
                || message.fileCount() != fileCount
                || message.byteCount() != byteCount) {
            throw new SessionException("the transfer ended with " + frames.count() + " frames, " + fileCount
                    + " files and " + byteCount + " bytes, the sender counts " + message.frameCount() + ", "
                    + message.fileCount() + " and " + message.byteCount());
        }
        message.getChainHead(expected, 0, expected.length);
        frames.requireChainHead(expected);
        if (request.onEnd(message)) {
            target.confirmCompleteScan();
        }
        isEnded = true;
    }

    @Override
    public int expectedFrames() {
        committer.check();
        return isChunked()
                ? chunks.expectedFrames()
                : (int) Math.min(FrameImage.BATCH_LIMIT, file == null ? abandonedFrames : file.remainingFrames());
    }

    @Override
    public String put(final FrameBlock block) throws IOException {
        final int count = block.count();
        if (file == null) {
            abandonedFrames -= count;
            return null;
        }
        if (isChunked()) {
            return chunks.put(block);
        }
        long bytes = Math.min((long) count * FrameKernels.FRAME_LENGTH, file.remainingBytes());
        for (int i = 0; i < count; i++) {
            final int payloadLength = (int) Math.min(FrameKernels.FRAME_LENGTH, bytes);
            if (block.payloadLength(i) != payloadLength) {
                return "payload length " + block.payloadLength(i) + ", expected " + payloadLength;
            }
            bytes -= payloadLength;
        }
        file.write(block.byteBuffers(), count);
        fileHash.add(block.receipts() + ReceiptLayout.DIGEST_OFFSET, block.receiptStride(), count);
        return null;
    }

    @Override
    public String afterRejection() {
        return file == null ? "its file was abandoned" : RawPath.printable(file.path()) + " is not written";
    }

    @Override
    public boolean isEnded() {
        return isEnded;
    }

    @Override
    public boolean finish() throws IOException {
        if (!committer.isDone()) {
            return false;
        }
        committer.close();
        if (!target.finish()) {
            return false;
        }
        target.close();
        return true;
    }

    @Override
    public boolean isBusy() {
        return committer.isDone();
    }

    @Override
    public String describe(final IOException error) {
        return file == null
                ? InboundTransfer.named(error)
                : RawPath.printable(file.path()) + ": " + FileCommitter.reason(error);
    }

    @Override
    public long byteCount() {
        return byteCount - droppedBytes();
    }

    @Override
    public long fileCount() {
        return fileCount - droppedCount();
    }

    @Override
    public long droppedCount() {
        return target.droppedCount();
    }

    @Override
    public long droppedBytes() {
        return target.droppedBytes();
    }

    @Override
    public long refusedModeCount() {
        return target.refusedModeCount();
    }

    @Override
    public long sharedCount() {
        return chunks == null ? 0 : chunks.sharedCount();
    }

    @Override
    public long unchangedCount() {
        return unchangedCount;
    }

    @Override
    public Digest root() {
        return null;
    }

    @Override
    public void close() {
        if (file != null) {
            file.discard();
            file = null;
        }
        committer.close();
        CloseHelper.quietClose(committer::check); // adds the last files to the index
        CloseHelper.quietCloseAll(chunks, target);
    }
}
