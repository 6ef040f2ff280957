package io.venation.transfer;

import io.venation.aeron.FrameBlock;
import io.venation.aeron.FrameImage;
import io.venation.codec.session.FailureCode;
import io.venation.codec.session.MessageHeaderDecoder;
import io.venation.codec.transfer.BooleanType;
import io.venation.codec.transfer.DirectoryBeginDecoder;
import io.venation.codec.transfer.DirectoryEndDecoder;
import io.venation.codec.transfer.FileBeginDecoder;
import io.venation.codec.transfer.FileCheckDecoder;
import io.venation.codec.transfer.FileCheckReplyEncoder;
import io.venation.codec.transfer.FileEndDecoder;
import io.venation.codec.transfer.SymbolicLinkDecoder;
import io.venation.codec.transfer.TransferEndDecoder;
import io.venation.file.FileCommitter;
import io.venation.file.FileSink;
import io.venation.file.RawPath;
import io.venation.file.TargetFileTree;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.session.ControlText;
import io.venation.session.Session;
import io.venation.session.SessionException;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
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
    private FileSink file;
    private long fileCount;
    private long byteCount;
    private boolean isEnded;

    InboundFiles(
            final Session session, final TargetFileTree target, final FrameInput frames, final FrameKernels kernels) {
        this.session = session;
        this.target = target;
        this.frames = frames;
        fileHash = new FileHash(kernels);
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        return expectedFrames() == 0
                && committer.hasRoom()
                && (templateId != FileCheckDecoder.TEMPLATE_ID || session.flush() == 1);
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
        switch (header.templateId()) {
            case DirectoryBeginDecoder.TEMPLATE_ID -> {
                final DirectoryBeginDecoder message =
                        new DirectoryBeginDecoder().wrap(buffer, offset, blockLength, version);
                requireNoFile();
                target.makeDirectory(
                        path(message.pathLength(), message::getPath), announcedMode(session, message.mode()));
            }
            case FileBeginDecoder.TEMPLATE_ID ->
                onFileBegin(new FileBeginDecoder().wrap(buffer, offset, blockLength, version));
            case FileEndDecoder.TEMPLATE_ID ->
                onFileEnd(new FileEndDecoder().wrap(buffer, offset, blockLength, version));
            case SymbolicLinkDecoder.TEMPLATE_ID -> {
                final SymbolicLinkDecoder message =
                        new SymbolicLinkDecoder().wrap(buffer, offset, blockLength, version);
                requireNoFile();
                final FileTime modified = modified(message.modifiedSeconds(), message.modifiedNanos());
                final byte[] path = path(message.pathLength(), message::getPath);
                target.deferLink(path, linkText(message), modified);
            }
            case DirectoryEndDecoder.TEMPLATE_ID -> {
                final DirectoryEndDecoder message =
                        new DirectoryEndDecoder().wrap(buffer, offset, blockLength, version);
                requireNoFile();
                target.deferDirectory(
                        path(message.pathLength(), message::getPath),
                        message.mode(),
                        modified(message.modifiedSeconds(), message.modifiedNanos()));
            }
            case FileCheckDecoder.TEMPLATE_ID ->
                onFileCheck(new FileCheckDecoder().wrap(buffer, offset, blockLength, version));
            case TransferEndDecoder.TEMPLATE_ID ->
                onTransferEnd(new TransferEndDecoder().wrap(buffer, offset, blockLength, version));
            default -> throw InboundTransfer.unexpected(header);
        }
    }

    /** Returns the mode that precedes the contents of a directory. An older sender announces none, which limits nothing. */
    static int announcedMode(final Session session, final int field) {
        return session.version() >= TransferProtocol.MODES_VERSION ? field : 0777;
    }

    private static byte[] path(final int length, final ControlText.Getter getter) {
        return ControlText.bytes(length, RawPath.LENGTH_LIMIT, getter);
    }

    private static byte[] linkText(final SymbolicLinkDecoder message) {
        final byte[] text = ControlText.bytes(message.textLength(), RawPath.LENGTH_LIMIT, message::getText);
        for (final byte b : text) {
            if (b == 0) {
                throw new SessionException("text of a symbolic link contains a NUL byte");
            }
        }
        if (text.length == 0) {
            throw new SessionException("text of a symbolic link is empty");
        }
        return text;
    }

    private static FileTime modified(final long seconds, final long nanos) {
        if (seconds < Instant.MIN.getEpochSecond() || seconds > Instant.MAX.getEpochSecond() || nanos > 999_999_999) {
            throw new SessionException("modification time of " + seconds + " s and " + nanos + " ns is invalid");
        }
        return FileTime.from(Instant.ofEpochSecond(seconds, nanos));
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
        final FileTime modified = modified(message.modifiedSeconds(), message.modifiedNanos());
        final FileTime since = FileTime.fromMillis(System.currentTimeMillis() - message.elapsedMillis());
        final boolean isInPlace =
                target.isInPlace(path(message.pathLength(), message::getPath), length, mode, modified, since);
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
        file = target.beginFile(path(message.pathLength(), message::getPath), message.length());
        fileHash.begin(message.length());
    }

    private void onFileEnd(final FileEndDecoder message) {
        if (file == null) {
            throw outOfOrder("no file is open");
        }
        message.getHash(expected, 0, expected.length);
        fileHash.end(hash);
        if (message.length() != file.length() || !Arrays.equals(hash, expected)) {
            throw new SessionException(RawPath.printable(file.path()) + ": its hash differs from the sender's");
        }
        fileCount++;
        byteCount += file.length();
        committer.commit(file, message.mode(), modified(message.modifiedSeconds(), message.modifiedNanos()));
        file = null;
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
        isEnded = true;
    }

    @Override
    public int expectedFrames() {
        committer.check();
        return file == null ? 0 : (int) Math.min(FrameImage.BATCH_LIMIT, file.remainingFrames());
    }

    @Override
    public String put(final FrameBlock block) throws IOException {
        final int count = block.count();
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
        if (file.isForceDue()) {
            committer.force(file);
        }
        return null;
    }

    @Override
    public String afterRejection() {
        return RawPath.printable(file.path()) + " is not written";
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
        return byteCount;
    }

    @Override
    public long fileCount() {
        return fileCount;
    }

    @Override
    public long refusedModeCount() {
        return target.refusedModeCount();
    }

    @Override
    public long sharedCount() {
        return 0;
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
        CloseHelper.quietClose(target);
    }
}
