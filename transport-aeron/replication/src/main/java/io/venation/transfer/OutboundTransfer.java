package io.venation.transfer;

import io.venation.aeron.FramePublication;
import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.FileState;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.SourcePaths;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.transfer.BooleanType;
import io.venation.internal.codec.transfer.CompleteDecoder;
import io.venation.internal.codec.transfer.FileCheckReplyDecoder;
import io.venation.internal.codec.transfer.OfferReplyDecoder;
import io.venation.internal.codec.transfer.SourceKind;
import io.venation.internal.codec.transfer.TargetKind;
import io.venation.internal.codec.transfer.TransferReplyDecoder;
import io.venation.internal.codec.transfer.TransferRequestEncoder;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import io.venation.session.ClientSession;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.session.internal.SessionHandler;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Implements the sender's end of a transfer. The receiver's reply determines the form of the content: {@link
 * OutboundFiles} or {@link OutboundObject}. One thread; any thread may read the counters.
 */
final class OutboundTransfer implements SessionHandler {
    private static final long REPLY_NS = TimeUnit.SECONDS.toNanos(6);

    private final SessionContext context;
    private final SessionEndpoint endpoint;
    private final TransferSource source;
    private final SendOptions options;
    private final OutboundDeletion deletion;
    private final Suite suite;
    private final ClientSession session;
    /** Null before the session can send. */
    private FrameOutput frames;

    private final SentFiles sent;
    private final Consumer<String> onWarning;
    private final OfferReplyDecoder offerReply = new OfferReplyDecoder();
    /** Null before the receiver's reply. */
    private volatile OutboundContent content;

    private long deletedCount;
    private long droppedCount;
    private long droppedBytes;
    private boolean isTemporaryFailure;
    private volatile TransferDetails details;
    private volatile TransferSummary summary;

    /** Starts a session. {@code sent} knows the files of earlier sessions and when the first one began. */
    OutboundTransfer(
            final SessionContext context,
            final SessionEndpoint endpoint,
            final TransferSource source,
            final SendOptions options,
            final OutboundDeletion deletion,
            final Suite suite,
            final SentFiles sent,
            final Consumer<String> onWarning) {
        this.context = context;
        this.endpoint = endpoint;
        this.source = source;
        this.options = options;
        this.deletion = deletion;
        this.suite = suite;
        this.sent = sent;
        this.onWarning = onWarning;
        session = new ClientSession(context, TransferProtocol.PROTOCOL, endpoint, suite, this);
    }

    int doWork() {
        return session.doWork();
    }

    @Override
    public void onOpen() {
        final FrameSealer sealer = new FrameSealer(context.kernels(), suite, true);
        frames = new FrameOutput(
                session, new FramePublication(session.framePublication(), sealer, context.totals()), context.kernels());
        request();
    }

    private void request() {
        final TransferRequestEncoder request = session.out().begin(new TransferRequestEncoder());
        deletion.request(request);
        switch (source) {
            case final TransferSource.Files files -> {
                final byte[] digest = SourcePaths.digest(files.path());
                final boolean isFile = Files.isRegularFile(files.path());
                final byte[] place = SourcePaths.describe(files.path(), files.name(), options.source());
                request.mode(0).gid(0);
                if (!isFile) {
                    putRights(request, files.path());
                }
                request.sourceKind(isFile ? SourceKind.FILE : SourceKind.DIRECTORY)
                        .overwrites(files.overwrites() ? BooleanType.T : BooleanType.F)
                        .putSource(digest, 0, digest.length)
                        .putName(files.name(), 0, files.name().length)
                        .putPlace(place, 0, place.length);
            }
            case TransferSource.StoredObject _ ->
                request.sourceKind(SourceKind.OBJECT)
                        .mode(0)
                        .gid(0)
                        .overwrites(BooleanType.F)
                        .putSource(new byte[FrameKernels.DIGEST_LENGTH], 0, FrameKernels.DIGEST_LENGTH)
                        .putName(new byte[0], 0, 0)
                        .putPlace(new byte[0], 0, 0);
        }
        session.out().end();
    }

    private void putRights(final TransferRequestEncoder request, final Path directory) {
        try {
            final int gid = (int) Files.getAttribute(directory, "unix:gid");
            request.mode(options.mode(FileState.of(directory).modeWithoutAcl(directory), gid))
                    .gid(options.gid(gid));
        } catch (final IOException e) {
            throw new SessionException(InboundTransfer.named(e), e);
        }
    }

    @Override
    public int onTurn() throws IOException {
        if (content == null) {
            session.flush();
            return session.await(REPLY_NS, "has not replied");
        }
        if (content.isSent()) { // only the receiver has work to do
            session.flush();
            return 0;
        }
        return content.doWork();
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        final int blockLength = header.blockLength();
        final int version = header.version();
        if (content == null) {
            if (header.templateId() != TransferReplyDecoder.TEMPLATE_ID) {
                throw unexpected(header);
            }
            content = content(new TransferReplyDecoder().wrap(buffer, offset, blockLength, version));
            return;
        }
        switch (header.templateId()) {
            case OfferReplyDecoder.TEMPLATE_ID ->
                content.onOfferReply(offerReply.wrap(buffer, offset, blockLength, version));
            case FileCheckReplyDecoder.TEMPLATE_ID ->
                content.onFileCheckReply(new FileCheckReplyDecoder()
                                .wrap(buffer, offset, blockLength, version)
                                .isInPlace()
                        == BooleanType.T);
            case CompleteDecoder.TEMPLATE_ID ->
                onComplete(new CompleteDecoder().wrap(buffer, offset, blockLength, version));
            default -> content.onMessage(header, buffer, offset);
        }
    }

    static SessionException unexpected(final MessageHeaderDecoder header) {
        return new SessionException(FailureCode.PROTOCOL_VIOLATION, "reply of unexpected kind " + header.templateId());
    }

    private OutboundContent content(final TransferReplyDecoder reply) {
        options.omitted().clear();
        if (reply.targetKind() == TargetKind.OBJECT) {
            return new OutboundObject(
                    session, frames, source, options, context.kernels(), suite.digestAlgorithm(), onWarning);
        }
        return switch (source) {
            case final TransferSource.Files files ->
                new OutboundFiles(
                        session,
                        frames,
                        files.path(),
                        options,
                        deletion,
                        sent,
                        context.kernels(),
                        suite.digestAlgorithm(),
                        onWarning);
            case TransferSource.StoredObject _ ->
                throw new SessionException(session.peer() + " does not store objects: start it with --store DIR");
        };
    }

    private void onComplete(final CompleteDecoder message) {
        final byte[] head = new byte[FrameKernels.DIGEST_LENGTH];
        message.getChainHead(head, 0, head.length);
        if (!content.isSent() || message.frameCount() != frames.count() || !Arrays.equals(head, frames.chainHead())) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION,
                    "the receiver confirmed chain head " + HexFormat.of().formatHex(head) + " over "
                            + message.frameCount() + " frames, which differs from the sent frames");
        }
        if (message.refusedModeCount() > 0) {
            onWarning.accept(CopiedModes.refusedBits(message.refusedModeCount()));
        }
        deletedCount = options.has(TransferFeature.DELETE) ? message.deletedCount() : 0;
        if (!options.omitted().isComplete()) {
            droppedCount = Math.clamp(message.droppedCount(), 0, content.fileCount());
            droppedBytes = Math.clamp(message.droppedBytes(), 0, content.byteCount());
        }
        session.finish();
    }

    @Override
    public String describe(final Throwable error) {
        final String file = content == null ? null : content.file();
        return error instanceof IOException && file != null
                ? file + ": " + SessionHandler.super.describe(error)
                : SessionHandler.super.describe(error);
    }

    @Override
    public void release() {
        CloseHelper.quietCloseAll(content, frames);
    }

    @Override
    public void onEnd(final SessionException failure) {
        isTemporaryFailure = failure != null && failure.isTemporary();
        final OutboundContent ended = content;
        details = new TransferDetails(
                options.features(),
                sent.addTraffic(TransferDetails.sentBytes(session, frames == null ? 0 : frames.count())),
                ended == null ? 0 : ended.unchangedCount(),
                deletedCount,
                options.omitted().failedCount());
        summary = new TransferSummary(
                endpoint.name(),
                source instanceof final TransferSource.Files files ? RawPath.printable(files.name()) : "",
                ended == null ? 0 : ended.byteCount() - droppedBytes,
                ended == null ? 0 : ended.fileCount() - droppedCount,
                frames == null ? 0 : frames.count(),
                ended == null ? 0 : ended.sharedCount(),
                context.clock().nanoTime() - sent.startNs(),
                TransferSummary.rejected(failure),
                TransferSummary.label(context.kernels()),
                frames == null ? new byte[FrameKernels.DIGEST_LENGTH] : frames.chainHead(),
                ended == null || failure != null ? null : ended.root(),
                failure == null ? null : deletion.withRemedy(failure.getMessage()),
                session.path());
    }

    TransferDetails details() {
        return details;
    }

    TransferSummary summary() {
        return summary;
    }

    /** Returns whether the receiver has accepted the transfer. */
    boolean hasBegun() {
        return content != null;
    }

    /** Returns whether this session has sent data that need not be sent again. */
    boolean hasProgressed() {
        return content != null && content.hasProgressed();
    }

    /** Returns whether the session has failed for a reason that can pass. */
    boolean isTemporaryFailure() {
        return isTemporaryFailure;
    }

    long sentBytes() {
        final OutboundContent current = content;
        return current == null ? 0 : current.sentBytes();
    }

    void close() {
        session.close();
    }
}
