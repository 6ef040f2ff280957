package io.venation.transfer;

import io.venation.aeron.VerifyPool;
import io.venation.aeron.internal.stream.FrameImage;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.SourceMark;
import io.venation.file.internal.target.FileCommitter;
import io.venation.file.internal.target.TargetFileTree;
import io.venation.file.internal.target.TargetOptions;
import io.venation.file.internal.target.TargetPreview;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.transfer.BooleanType;
import io.venation.internal.codec.transfer.CompleteEncoder;
import io.venation.internal.codec.transfer.TargetKind;
import io.venation.internal.codec.transfer.TransferReplyEncoder;
import io.venation.internal.codec.transfer.TransferRequestDecoder;
import io.venation.receipt.Suite;
import io.venation.seal.FrameVerifier;
import io.venation.security.Permission;
import io.venation.session.Session;
import io.venation.session.SessionContext;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.session.internal.SessionHandler;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Implements the receiver's end of a transfer. It polls only frames that a message has announced, and reads the next
 * message when these frames have arrived. The content is {@link InboundFiles} or {@link InboundObject}. If the transfer
 * fails, completed files stay.
 *
 * <p>One thread: the receiving agent.
 */
final class InboundTransfer implements SessionHandler {
    private static final long REQUEST_NS = TimeUnit.SECONDS.toNanos(5);
    /** Limit for a sender that is connected but sends nothing. It can wait for its own disk for a while. */
    private static final long SILENCE_NS = TimeUnit.MINUTES.toNanos(10);

    /**
     * Silence between two turns counts at most this long. A longer turn has waited for the disk of this host, and the sender
     * could not show that it is alive.
     */
    private static final long TURN_NS = TimeUnit.SECONDS.toNanos(1);

    private final Session session;
    private final SessionContext context;
    private final ReceiveOptions options;
    private final ReceivePolicy policy;
    private final HeapBudget heap;
    private final VerifyPool pool;
    private final StoreSpace space;
    private final long startNs;
    /** Null before the handshake. */
    private FrameInput frames;
    /** Null before the request. */
    private InboundContent content;
    /** Null before the request. */
    private InboundRequest requested;

    private boolean isFinished;

    private byte[] name = new byte[0];
    private long turnNs;
    private long silentNs;

    InboundTransfer(
            final Session session,
            final SessionContext context,
            final ReceiveOptions options,
            final ReceivePolicy policy,
            final HeapBudget heap,
            final VerifyPool pool,
            final StoreSpace space) {
        this.session = session;
        this.context = context;
        this.options = options;
        this.policy = policy;
        this.heap = heap;
        this.pool = pool;
        this.space = space;
        startNs = context.clock().nanoTime();
    }

    @Override
    public void onOpen() throws IOException {
        final Suite suite = session.peerSuite();
        if (!options.accepts().test(suite)) {
            throw new SessionException("suite mismatch: the sender seals with " + suite.label()
                    + ", this receiver accepts " + options.acceptsText());
        }
        final String mechanism = context.kernels().mechanism().label();
        frames = new FrameInput(
                new FrameImage(
                        session.frameImage(),
                        () -> new FrameVerifier(Kernels.select(mechanism), suite),
                        0,
                        pool,
                        context.totals()),
                context.kernels(),
                options.receipts() == null ? null : new ReceiptFile(options.receipts()));
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        return content == null ? session.flush() == 1 : !content.isEnded() && content.isReadyFor(templateId);
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        silentNs = 0;
        try {
            if (content != null) {
                content.onMessage(header, buffer, offset);
            } else if (header.templateId() == TransferRequestDecoder.TEMPLATE_ID) {
                onRequest(new TransferRequestDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
            } else {
                throw unexpected(header);
            }
        } catch (final IOException e) {
            throw new SessionException(named(e), e);
        }
    }

    static SessionException unexpected(final MessageHeaderDecoder header) {
        return new SessionException(
                FailureCode.PROTOCOL_VIOLATION, "transfer message of unexpected kind " + header.templateId());
    }

    private void onRequest(final TransferRequestDecoder request) throws IOException {
        name = ControlText.bytes(request.nameLength(), RawPath.LENGTH_LIMIT, request::getName);
        requested = new InboundRequest(session, request, name, heap.share());
        if (policy.isPreviewOnly() && !requested.has(TransferFeature.DRY_RUN)) {
            throw new SessionException("this receiver accepts only dry runs: send with --dry-run");
        }
        content = switch (options.target()) {
            case final ReceiveOptions.Folder folder -> {
                final boolean isFile = isFile(request);
                policy.require(session, requested.features(), folder.root());
                yield files(folder.root(), isFile ? folder.fileName() : new byte[0], isFile, request, null);
            }
            case final ReceiveOptions.Inbox inbox -> {
                final boolean isFile = isFile(request);
                if (RawPath.defect(name) == null) { // otherwise the target refuses the name
                    policy.require(session, requested.features(), inbox.root().resolve(RawPath.relative(name)));
                }
                final byte[] source = new byte[FrameKernels.DIGEST_LENGTH];
                request.getSource(source, 0, source.length);
                yield files(
                        inbox.root(),
                        name,
                        isFile,
                        request,
                        new SourceMark(source, request.overwrites() == BooleanType.T));
            }
            case final ReceiveOptions.Store store -> {
                session.requireAllowed(Permission.Kind.STORE_WRITE, "");
                yield object(store);
            }
        };
        session.out()
                .begin(new TransferReplyEncoder())
                .targetKind(options.target() instanceof ReceiveOptions.Store ? TargetKind.OBJECT : TargetKind.FILES);
        session.out().end();
    }

    private static boolean isFile(final TransferRequestDecoder request) {
        return switch (request.sourceKind()) {
            case FILE -> true;
            case DIRECTORY -> false;
            case OBJECT ->
                throw new SessionException("the sender sends a stored object, but this receiver keeps files: start it"
                        + " with --store DIR, or send the files that `venation store get` writes");
            case SBE_UNKNOWN, NULL_VAL ->
                throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "the source has an unknown kind");
        };
    }

    private InboundContent files(
            final Path root,
            final byte[] top,
            final boolean isFile,
            final TransferRequestDecoder request,
            final SourceMark origin)
            throws IOException {
        final TargetOptions targetOptions = requested.targetOptions(isFile);
        if (requested.has(TransferFeature.DRY_RUN)) {
            return new InboundPreview(requested, new TargetPreview(root, top, isFile, origin, targetOptions));
        }
        final TargetFileTree target = new TargetFileTree(root, top, isFile, origin, targetOptions);
        try {
            if (!isFile) {
                target.begin(request.mode(), requested.owner(0, request.gid(), request.mode()));
            }
        } catch (final IOException | RuntimeException e) {
            CloseHelper.quietClose(target);
            throw e;
        }
        return new InboundFiles(session, requested, target, frames, context.kernels());
    }

    private InboundContent object(final ReceiveOptions.Store store) {
        if (!requested.features().isEmpty()) {
            throw new SessionException("this receiver keeps a store: send without "
                    + TransferFeature.options(requested.features()) + ", or start it with --into DIR");
        }
        final Suite suite = session.peerSuite();
        if (store.suite().digestAlgorithm() != suite.digestAlgorithm()) {
            throw new SessionException("suite mismatch: the sender seals with " + suite.label()
                    + ", the receiver's store has " + store.suite().label());
        }
        return new InboundObject(session, requested, frames, store, suite, context.kernels(), space);
    }

    @Override
    public int onTurn() throws IOException {
        if (session.flush() == 0 || requested != null && !requested.flush()) {
            return noteSilence(0);
        }
        if (content == null) {
            return session.await(REQUEST_NS, "has sent no request");
        }
        if (content.isEnded()) {
            return finish();
        }
        final int work = frames.poll(content) + content.doWork();
        // If no frame is expected, the remaining messages can still give the reason of the sender.
        if (work == 0 && frames.isClosed() && content.expectedFrames() > 0) {
            throw session.gone();
        }
        return noteSilence(work);
    }

    /** Ends the session if the sender has been silent for too long, because each session needs memory and a place. */
    private int noteSilence(final int work) {
        final long nowNs = context.clock().nanoTime();
        silentNs = work > 0 || content != null && content.isWaitingForDisk()
                ? 0
                : silentNs + Math.min(nowNs - turnNs, TURN_NS);
        turnNs = nowNs;
        if (silentNs > SILENCE_NS) {
            throw new SessionException(
                    FailureCode.INTERRUPTED,
                    session.peer() + " has sent nothing for " + TimeUnit.NANOSECONDS.toMinutes(SILENCE_NS) + " min");
        }
        return work;
    }

    private int finish() throws IOException {
        isFinished = isFinished || content.finish();
        if (!isFinished) {
            return content.isBusy() ? 1 : 0;
        }
        if (!requested.flush()) {
            return 0;
        }
        if (!requested.has(TransferFeature.DRY_RUN)) {
            frames.commit();
        }
        final byte[] head = frames.chainHead();
        session.out()
                .begin(new CompleteEncoder())
                .frameCount(frames.count())
                .deletedCount(requested.deletedCount())
                .droppedCount(content.droppedCount())
                .droppedBytes(content.droppedBytes())
                .refusedModeCount(content.refusedModeCount())
                .putChainHead(head, 0, head.length);
        session.out().end();
        session.finish();
        return 1;
    }

    @Override
    public boolean needsPeer() {
        return content == null || !content.isEnded();
    }

    @Override
    public String describe(final Throwable error) {
        return switch (error) {
            case final UncheckedIOException e -> "the receiver's store: " + FileCommitter.reason(e.getCause());
            case final IOException e -> content == null ? named(e) : content.describe(e);
            default -> SessionHandler.super.describe(error);
        };
    }

    /** Describes an error with the name of its file, if it has one. */
    static String named(final IOException e) {
        final String reason = FileCommitter.reason(e);
        return e instanceof final FileSystemException f && f.getFile() != null
                ? RawPath.printable(f.getFile().getBytes(StandardCharsets.UTF_8)) + ": " + reason
                : reason;
    }

    @Override
    public void release() {
        CloseHelper.quietCloseAll(frames, content, requested);
    }

    @Override
    public void onEnd(final SessionException failure) {
        final TransferSummary summary = new TransferSummary(
                session.address(),
                RawPath.printable(name),
                content == null ? 0 : content.byteCount(),
                content == null ? 0 : content.fileCount(),
                frames == null ? 0 : frames.count(),
                content == null ? 0 : content.sharedCount(),
                context.clock().nanoTime() - startNs,
                TransferSummary.rejected(failure),
                TransferSummary.label(context.kernels()),
                frames == null ? new byte[FrameKernels.DIGEST_LENGTH] : frames.chainHead(),
                content == null || failure != null ? null : content.root(),
                failure == null ? null : failure.getMessage(),
                session.path());
        final long sentBytes = TransferDetails.sentBytes(session, summary.frames());
        options.onEnd().accept(summary);
        policy.onEnd()
                .accept(
                        summary,
                        content == null
                                ? new TransferDetails(Set.of(), sentBytes, 0, 0, 0)
                                : new TransferDetails(
                                        requested.features(),
                                        sentBytes,
                                        content.unchangedCount(),
                                        requested.deletedCount(),
                                        requested.failedCount()));
    }
}
