package io.venation.transfer;

import io.venation.aeron.FrameBatch;
import io.venation.codec.session.FailureCode;
import io.venation.codec.transfer.DirectoryBeginEncoder;
import io.venation.codec.transfer.DirectoryEndEncoder;
import io.venation.codec.transfer.FileBeginEncoder;
import io.venation.codec.transfer.FileCheckEncoder;
import io.venation.codec.transfer.FileEndEncoder;
import io.venation.codec.transfer.OfferReplyDecoder;
import io.venation.codec.transfer.SymbolicLinkEncoder;
import io.venation.codec.transfer.TransferEndEncoder;
import io.venation.file.FileState;
import io.venation.file.FileTreeWalk;
import io.venation.file.RawPath;
import io.venation.file.internal.CopiedModes;
import io.venation.frame.LatticeFrame;
import io.venation.frame.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.session.Session;
import io.venation.session.SessionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Sends a file or directory to a receiver that writes files. It announces each entry, and then fills, seals and commits
 * the frames of a file. If a file changes while it is read, the transfer ends with an error that names the file.
 *
 * <p>To continue an interrupted transfer, it first asks about the files that it has sent before, without waiting for the
 * replies. It then skips those that are in place.
 *
 * <p>One thread: the sending agent. Allocates nothing per frame.
 */
final class OutboundFiles implements OutboundContent {
    private final Session session;
    private final FrameOutput frames;
    private final Path root;
    private final boolean rootIsFile;
    private final FileTreeWalk walk;
    private final SentFiles sent;
    private final CopiedModes modes;
    /** Visits the files about which it asks the receiver; null when it has visited all. */
    private FileTreeWalk checkWalk;

    private final FileHash fileHash;
    private final byte[] hash = new byte[FrameKernels.DIGEST_LENGTH];

    private final DirectoryBeginEncoder directoryBegin = new DirectoryBeginEncoder();
    private final FileCheckEncoder fileCheck = new FileCheckEncoder();
    private final FileBeginEncoder fileBegin = new FileBeginEncoder();
    private final FileEndEncoder fileEnd = new FileEndEncoder();
    private final SymbolicLinkEncoder symbolicLink = new SymbolicLinkEncoder();
    private final DirectoryEndEncoder directoryEnd = new DirectoryEndEncoder();

    private Path file;
    private Path filePlace;
    private FileChannel fileChannel;
    private FileState fileState;
    private long fileKey;
    private long fileLength;
    private long filePosition;
    private long fileCount;
    private volatile long byteCount;
    /** Counts the files that are in place from an earlier session. */
    private long keptCount;

    private volatile long keptBytes;
    private boolean hasProgressed;
    private boolean isSent;

    OutboundFiles(
            final Session session,
            final FrameOutput frames,
            final Path root,
            final SentFiles sent,
            final FrameKernels kernels,
            final Consumer<String> onWarning) {
        this.session = session;
        this.frames = frames;
        this.root = root;
        rootIsFile = Files.isRegularFile(root);
        this.sent = sent;
        modes = new CopiedModes(session.version() >= TransferProtocol.MODES_VERSION, onWarning);
        sent.begin();
        walk = new FileTreeWalk(root);
        if (!sent.isEmpty() && session.version() >= TransferProtocol.FILE_CHECK_VERSION) {
            checkWalk = new FileTreeWalk(root);
        }
        fileHash = new FileHash(kernels);
    }

    @Override
    public int doWork() throws IOException {
        if (session.flush() == 0 || !frames.flush()) {
            return 0;
        }
        if (file != null) {
            return sendFile();
        }
        if (checkWalk != null) {
            checkNextFile();
            return 1;
        }
        if (!sent.hasAllReplies()) {
            return 0;
        }
        sendNextEntry();
        return 1;
    }

    /** Asks whether the next file is in place, if it was sent before and has not changed. */
    private void checkNextFile() throws IOException {
        if (!checkWalk.next()) {
            checkWalk.close();
            checkWalk = null;
            return;
        }
        if (checkWalk.kind() != FileTreeWalk.Kind.FILE) {
            return;
        }
        final byte[] relative = relative(checkWalk.path());
        final FileState state = fileState(checkWalk.place());
        final long key = sent.key(relative, state);
        if (sent.isSent(key)) {
            final int mode = state.modeWithoutAcl(checkWalk.place());
            session.out()
                    .begin(fileCheck)
                    .length(state.size())
                    .mode(mode & CopiedModes.FILE_BITS)
                    .modifiedSeconds(state.modified().getEpochSecond())
                    .modifiedNanos(state.modified().getNano())
                    .elapsedMillis(sent.elapsedMillis())
                    .putPath(relative, 0, relative.length);
            session.out().end();
            sent.asked(key);
        }
    }

    private byte[] relative(final Path path) {
        return rootIsFile ? RawPath.name(path) : RawPath.relative(root, path);
    }

    private void sendNextEntry() throws IOException {
        if (!walk.next()) {
            final byte[] head = frames.chainHead();
            session.out()
                    .begin(new TransferEndEncoder())
                    .frameCount(frames.count())
                    .fileCount(fileCount)
                    .byteCount(byteCount)
                    .putChainHead(head, 0, head.length);
            session.out().end();
            isSent = true;
            return;
        }
        final Path path = walk.path();
        final byte[] relative = relative(path);
        switch (walk.kind()) {
            case DIRECTORY_BEGIN -> {
                if (relative.length > 0) {
                    final int mode = FileState.of(walk.place(), LinkOption.NOFOLLOW_LINKS)
                            .modeWithoutAcl(walk.place());
                    session.out().begin(directoryBegin).mode(mode).putPath(relative, 0, relative.length);
                    session.out().end();
                }
            }
            case FILE -> beginFile(path, relative);
            case LINK -> {
                final byte[] text = RawPath.linkText(walk.place());
                final Instant modified = walk.attributes().lastModifiedTime().toInstant();
                session.out()
                        .begin(symbolicLink)
                        .modifiedSeconds(modified.getEpochSecond())
                        .modifiedNanos(modified.getNano())
                        .putPath(relative, 0, relative.length)
                        .putText(text, 0, text.length);
                session.out().end();
            }
            case DIRECTORY_END -> {
                final FileState state = FileState.of(walk.place());
                final int mode = modes.ofSource(path, walk.place(), state);
                session.out()
                        .begin(directoryEnd)
                        .mode(modes.ofDirectory(path, mode))
                        .modifiedSeconds(state.modified().getEpochSecond())
                        .modifiedNanos(state.modified().getNano())
                        .putPath(relative, 0, relative.length);
                session.out().end();
            }
        }
    }

    private void beginFile(final Path path, final byte[] relative) throws IOException {
        filePlace = walk.place();
        fileState = fileState(filePlace);
        fileKey = sent.key(relative, fileState);
        if (sent.isInPlace(fileKey)) {
            keptCount++;
            keptBytes += fileState.size();
            return;
        }
        file = path;
        fileChannel = rootIsFile
                ? FileChannel.open(filePlace, StandardOpenOption.READ)
                : FileChannel.open(filePlace, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
        fileLength = fileState.size();
        filePosition = 0;
        fileHash.begin(fileLength);
        session.out()
                .begin(fileBegin)
                .length(fileLength)
                .firstSequence(frames.count())
                .putPath(relative, 0, relative.length);
        session.out().end();
    }

    private FileState fileState(final Path place) throws IOException {
        return rootIsFile ? FileState.of(place) : FileState.of(place, LinkOption.NOFOLLOW_LINKS);
    }

    private int sendFile() throws IOException {
        final long remaining = fileLength - filePosition;
        if (filePosition == 0 && fileState.mayChangeUnseen()) {
            return 0;
        }
        if (remaining == 0) {
            endFile();
            return 1;
        }
        final FrameBatch batch =
                frames.claim((int) Math.min(FrameBatch.LIMIT, Math.ceilDiv(remaining, LatticeFrame.LENGTH)));
        if (batch == null) {
            return 0;
        }
        try {
            fill(batch);
            batch.seal();
        } catch (final IOException | RuntimeException e) {
            batch.abort();
            throw e;
        }
        fileHash.add(frames.receipts() + ReceiptLayout.DIGEST_OFFSET, SealedFrameLayout.STRIDE, batch.count());
        return frames.commit();
    }

    private void fill(final FrameBatch batch) throws IOException {
        final int count = batch.count();
        final ByteBuffer[] payloads = batch.byteBuffers();
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            final int length = (int) Math.min(LatticeFrame.LENGTH, fileLength - filePosition - bytes);
            payloads[i].limit(payloads[i].position() + length);
            batch.payloadLength(i, length);
            bytes += length;
        }
        final ByteBuffer last = payloads[count - 1];
        while (last.hasRemaining()) {
            if (fileChannel.read(payloads, 0, count) < 0) {
                throw changed();
            }
        }
        filePosition += bytes;
    }

    private void endFile() throws IOException {
        final int mode = modes.ofSource(file, filePlace, fileState);
        if (!fileState(filePlace).equals(fileState)) {
            throw changed();
        }
        fileHash.end(hash);
        session.out()
                .begin(fileEnd)
                .length(fileLength)
                .mode(modes.ofFile(file, mode))
                .modifiedSeconds(fileState.modified().getEpochSecond())
                .modifiedNanos(fileState.modified().getNano())
                .putHash(hash, 0, hash.length);
        session.out().end();
        fileCount++;
        byteCount += fileLength;
        hasProgressed |= sent.add(fileKey);
        closeFile();
    }

    private SessionException changed() {
        return new SessionException(file() + " changed while it was read: send it again when it no longer changes");
    }

    private void closeFile() {
        CloseHelper.quietClose(fileChannel);
        fileChannel = null;
        file = null;
        filePosition = 0;
    }

    @Override
    public boolean isSent() {
        return isSent;
    }

    @Override
    public void onOfferReply(final OfferReplyDecoder message) {
        throw new SessionException(
                FailureCode.PROTOCOL_VIOLATION, session.peer() + " requests frames that were not offered");
    }

    @Override
    public void onFileCheckReply(final boolean isInPlace) {
        sent.onReply(isInPlace);
    }

    @Override
    public boolean hasProgressed() {
        return hasProgressed;
    }

    @Override
    public String file() {
        final Path path = (checkWalk == null ? walk : checkWalk).path();
        return path == null ? null : RawPath.printable(path);
    }

    @Override
    public long byteCount() {
        return byteCount + keptBytes;
    }

    @Override
    public long sentBytes() {
        return byteCount + keptBytes + filePosition;
    }

    @Override
    public long fileCount() {
        return fileCount + keptCount;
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
        closeFile();
        CloseHelper.quietCloseAll(walk, checkWalk);
    }
}
