package io.venation.transfer;

import io.venation.file.OmittedEntries;
import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.FileState;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.FileTreeWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.transfer.ChangeCheckReplyDecoder;
import io.venation.internal.codec.transfer.DirectoryBeginEncoder;
import io.venation.internal.codec.transfer.DirectoryEndEncoder;
import io.venation.internal.codec.transfer.EntryOutcome;
import io.venation.internal.codec.transfer.EntryReportDecoder;
import io.venation.internal.codec.transfer.FileAbortReplyDecoder;
import io.venation.internal.codec.transfer.FileCheckEncoder;
import io.venation.internal.codec.transfer.FilePreviewEncoder;
import io.venation.internal.codec.transfer.HardLinkEncoder;
import io.venation.internal.codec.transfer.OfferReplyDecoder;
import io.venation.internal.codec.transfer.SymbolicLinkEncoder;
import io.venation.internal.codec.transfer.TransferEndEncoder;
import io.venation.receipt.Digest;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Sends a file or directory to a receiver that writes files. It announces each entry, and {@link OutboundFile} sends the contents.
 *
 * <p>To continue an interrupted transfer, it first asks about the files that it has sent before, without waiting for the
 * replies. It then skips those that are in place.
 *
 * <p>One thread: the sending agent. Allocates nothing per frame.
 */
final class OutboundFiles implements OutboundContent {
    /** A turn ends after this much work, in messages and frames. */
    private static final int TURN_LIMIT = 256;
    /** A step with more frames ends the turn, which wakes the driver. */
    private static final int SMALL_STEP_LIMIT = 4;

    private final Session session;
    private final FrameOutput frames;
    private final Path root;
    private final SendOptions options;
    private final Consumer<String> onWarning;
    private final FileTreeWalk walk;
    private final SentFiles sent;
    private final CopiedModes modes;
    private final OutboundFile file;
    private final HardLinks hardLinks = new HardLinks();
    /** Null unless only changes are sent. */
    private final ChangedFiles changes;
    /** Null unless only changes are sent. */
    private final OutboundChunks chunks;

    private final KeptEntries kept;
    /** Visits the files about which it asks the receiver; null when it has visited all. */
    private FileTreeWalk checkWalk;
    /** The walk that has moved last. */
    private FileTreeWalk movedWalk;

    private final DirectoryBeginEncoder directoryBegin = new DirectoryBeginEncoder();
    private final FileCheckEncoder fileCheck = new FileCheckEncoder();
    private final SymbolicLinkEncoder symbolicLink = new SymbolicLinkEncoder();
    private final DirectoryEndEncoder directoryEnd = new DirectoryEndEncoder();

    private long fileCount;
    private volatile long byteCount;
    /** Counts the files that are in place from an earlier session. */
    private long keptCount;

    private volatile long keptBytes;
    /** Counts the entries that the receiver could not write. */
    private long refusedCount;

    private boolean hasProgressed;
    private boolean isWalked;
    private boolean isSent;

    OutboundFiles(
            final Session session,
            final FrameOutput frames,
            final Path root,
            final SendOptions options,
            final OutboundDeletion deletion,
            final SentFiles sent,
            final FrameKernels kernels,
            final DigestAlgorithm algorithm,
            final Consumer<String> onWarning) {
        this.session = session;
        this.frames = frames;
        this.root = root;
        this.options = options;
        this.sent = sent;
        this.onWarning = onWarning;
        modes = new CopiedModes(onWarning);
        sent.begin();
        walk = new FileTreeWalk(root, options.source(), options.omitted());
        kept = new KeptEntries(session, root, options, deletion, onWarning);
        kept.watch(walk);
        movedWalk = walk;
        if (!sent.isEmpty()) {
            checkWalk = new FileTreeWalk(root, options.source(), new OmittedEntries());
        }
        final boolean sendsChanges = options.has(TransferFeature.INCREMENTAL) && !options.has(TransferFeature.DRY_RUN);
        changes = sendsChanges ? new ChangedFiles(session, root, options, kept::keepBusy) : null;
        chunks = sendsChanges ? new OutboundChunks(session, frames, kernels, algorithm) : null;
        file = new OutboundFile(
                session,
                frames,
                sendsChanges ? changes.walk() : walk,
                options,
                modes,
                new FileHash(kernels),
                chunks,
                this::onFileSent);
    }

    @Override
    public int doWork() throws IOException {
        int total = 0;
        int work;
        do {
            work = file.isIdle() ? step() : file.doWork();
            total += work;
        } while (work > 0 && work <= SMALL_STEP_LIMIT && total < TURN_LIMIT && !isSent);
        return total;
    }

    /** Writes at most one message. */
    private int step() throws IOException {
        if (session.flush() == 0) {
            return 0;
        }
        if (checkWalk != null) {
            checkNextFile();
        } else if (!sent.hasAllReplies()) {
            return 0;
        } else if (kept.hasWork()) {
            movedWalk = kept.scan() == null ? movedWalk : kept.scan();
            kept.step();
        } else if (changes != null && changes.hasChanged()) {
            movedWalk = changes.walk();
            if (changes.seek()) {
                file.begin(filePath(movedWalk), changes.hasOldCopy(), changes::accepts);
            }
        } else if (!isWalked && (changes == null || changes.hasRoom())) {
            sendNextEntry();
        } else if (changes != null && !changes.isEmpty()) {
            return changes.flush();
        } else {
            end();
        }
        return 1;
    }

    /** Asks whether the next file is in place, if it was sent before and has not changed. */
    private void checkNextFile() throws IOException {
        movedWalk = checkWalk;
        if (!checkWalk.next()) {
            checkWalk.close();
            checkWalk = null;
            return;
        }
        if (checkWalk.kind() != FileTreeWalk.Kind.FILE) {
            return;
        }
        final byte[] relative = filePath(checkWalk);
        final EntryState state = checkWalk.state();
        final long key = SentFiles.key(relative, state);
        if (sent.isSent(key)) {
            session.out()
                    .begin(fileCheck)
                    .length(state.size())
                    .mode(options.mode(expectedMode(checkWalk), state.gid()))
                    .modifiedSeconds(state.modified().getEpochSecond())
                    .modifiedNanos(state.modified().getNano())
                    .elapsedMillis(sent.elapsedMillis())
                    .stamp(options.stamp(state))
                    .uid(options.uid(state))
                    .gid(options.gid(state))
                    .putPath(relative, 0, relative.length);
            session.out().end();
            sent.asked(key);
        }
    }

    /** Returns the mode that the copy of a file would get, without opening the file. */
    private static int expectedMode(final FileTreeWalk at) {
        try {
            return FileState.of(at.place()).modeWithoutAcl(at.place()) & CopiedModes.FILE_BITS;
        } catch (final IOException _) { // the attempt to read the file reports this
            return at.state().mode() & CopiedModes.FILE_BITS;
        }
    }

    private byte[] filePath(final FileTreeWalk at) {
        return at.relative().length == 0 ? RawPath.name(root) : at.relative();
    }

    private void sendNextEntry() throws IOException {
        movedWalk = walk;
        if (!walk.next()) {
            isWalked = true;
            return;
        }
        final byte[] relative = walk.relative();
        final EntryState state = walk.state();
        switch (walk.kind()) {
            case DIRECTORY_BEGIN -> {
                if (relative.length > 0) {
                    session.out()
                            .begin(directoryBegin)
                            .mode(options.mode(walk.directoryMode(), state.gid()))
                            .gid(options.gid(state))
                            .putPath(relative, 0, relative.length);
                    session.out().end();
                }
                if (walk.isOtherFileSystem()) {
                    kept.keep(relative);
                }
            }
            case FILE -> visitFile(filePath(walk), state);
            case LINK -> {
                session.out()
                        .begin(symbolicLink)
                        .modifiedSeconds(state.modified().getEpochSecond())
                        .modifiedNanos(state.modified().getNano())
                        .uid(options.uid(state))
                        .gid(options.gid(state))
                        .putPath(relative, 0, relative.length)
                        .putText(walk.linkText(), 0, walk.linkText().length);
                session.out().end();
            }
            case DIRECTORY_END -> {
                final int mode = modes.ofDirectory(walk);
                session.out()
                        .begin(directoryEnd)
                        .mode(modes.countNarrowed(mode, options.mode(mode, state.gid())))
                        .modifiedSeconds(state.modified().getEpochSecond())
                        .modifiedNanos(state.modified().getNano())
                        .uid(options.uid(state))
                        .gid(options.gid(state))
                        .putPath(relative, 0, relative.length);
                session.out().end();
            }
        }
    }

    private void visitFile(final byte[] path, final EntryState state) throws IOException {
        final byte[] original = hardLinks.takeOriginal(state);
        if (original != null) {
            session.out()
                    .begin(new HardLinkEncoder())
                    .putPath(path, 0, path.length)
                    .putOriginal(original, 0, original.length);
            session.out().end();
        } else if (options.has(TransferFeature.DRY_RUN)) {
            preview(path, state);
        } else if (sent.isInPlace(path, state)) {
            keptCount++;
            keptBytes += state.size();
            addOriginal(path, state);
        } else if (changes != null) {
            changes.ask(walk.relative(), state);
            addOriginal(path, state);
        } else {
            file.begin(path, false, _ -> true);
        }
    }

    private void preview(final byte[] path, final EntryState state) throws IOException {
        if (walk.checkReadable()) {
            session.out()
                    .begin(new FilePreviewEncoder())
                    .length(state.size())
                    .mode(options.mode(expectedMode(walk), state.gid()))
                    .modifiedSeconds(state.modified().getEpochSecond())
                    .modifiedNanos(state.modified().getNano())
                    .stamp(options.stamp(state))
                    .uid(options.uid(state))
                    .gid(options.gid(state))
                    .putPath(path, 0, path.length);
            session.out().end();
            addOriginal(path, state);
        }
    }

    private void addOriginal(final byte[] path, final EntryState state) {
        if (options.has(TransferFeature.HARD_LINKS)) {
            hardLinks.add(path, state);
        }
    }

    private void onFileSent(final byte[] path, final EntryState state) {
        fileCount++;
        byteCount += state.size();
        hasProgressed |= sent.add(SentFiles.key(path, state));
        if (changes == null) {
            addOriginal(path, state);
        } else {
            changes.onSent();
        }
    }

    private void end() {
        modes.reportNarrowed();
        final long unreadCount = options.omitted().failedCount() - refusedCount;
        final long busyCount = kept.end(unreadCount);
        final byte[] head = frames.chainHead();
        session.out()
                .begin(new TransferEndEncoder())
                .frameCount(frames.count())
                .fileCount(fileCount)
                .byteCount(byteCount)
                .unreadCount(unreadCount)
                .busyCount(busyCount)
                .putChainHead(head, 0, head.length);
        session.out().end();
        isSent = true;
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        final int blockLength = header.blockLength();
        final int version = header.version();
        final int kind = header.templateId();
        if (kind == ChangeCheckReplyDecoder.TEMPLATE_ID && changes != null) {
            changes.onReply(new ChangeCheckReplyDecoder().wrap(buffer, offset, blockLength, version));
        } else if (kind == FileAbortReplyDecoder.TEMPLATE_ID) {
            file.onAbortReply(new FileAbortReplyDecoder()
                    .wrap(buffer, offset, blockLength, version)
                    .frameCount());
        } else if (kind == EntryReportDecoder.TEMPLATE_ID) {
            onReport(new EntryReportDecoder().wrap(buffer, offset, blockLength, version));
        } else {
            throw OutboundTransfer.unexpected(header);
        }
    }

    private void onReport(final EntryReportDecoder message) {
        final EntryOutcome outcome = message.outcome();
        final byte[] path = EntryFields.path(message.pathLength(), message::getPath);
        final String reason =
                RawPath.printable(ControlText.bytes(message.reasonLength(), RawPath.LENGTH_LIMIT, message::getReason));
        if (outcome == EntryOutcome.FAILED && !options.source().isStrict()) {
            refusedCount++;
            options.omitted().fail(path, reason);
        } else if (outcome == EntryOutcome.WARNING) {
            final String name = RawPath.printable(path);
            onWarning.accept(name.equals(".") ? reason : name + ": " + reason);
        } else if (options.has(TransferFeature.DRY_RUN)
                && (outcome == EntryOutcome.WOULD_COPY || outcome == EntryOutcome.WOULD_DELETE)) {
            options.onPreview().onChange(path, outcome == EntryOutcome.WOULD_DELETE);
        } else {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION, "the receiver sends a report that was not requested");
        }
    }

    @Override
    public long unchangedCount() {
        return changes == null ? 0 : changes.unchangedCount();
    }

    @Override
    public boolean isSent() {
        return isSent;
    }

    @Override
    public void onOfferReply(final OfferReplyDecoder message) {
        if (chunks == null) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION, session.peer() + " requests frames that were not offered");
        }
        chunks.onReply(message);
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
        final Path path = movedWalk.path();
        return path == null ? null : RawPath.printable(path);
    }

    @Override
    public long byteCount() {
        return byteCount + keptBytes;
    }

    @Override
    public long sentBytes() {
        return byteCount + keptBytes + file.position() + (changes == null ? 0 : changes.unchangedBytes());
    }

    @Override
    public long fileCount() {
        return fileCount + keptCount;
    }

    @Override
    public long sharedCount() {
        return chunks == null ? 0 : chunks.sharedCount();
    }

    @Override
    public Digest root() {
        return null;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(file, chunks, changes, kept, walk, checkWalk);
    }
}
