package io.venation.transfer;

import io.venation.aeron.FrameBlock;
import io.venation.file.internal.Owner;
import io.venation.file.internal.target.TargetPreview;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.transfer.DirectoryBeginDecoder;
import io.venation.internal.codec.transfer.DirectoryEndDecoder;
import io.venation.internal.codec.transfer.EntryOutcome;
import io.venation.internal.codec.transfer.ExcludeDecoder;
import io.venation.internal.codec.transfer.FilePreviewDecoder;
import io.venation.internal.codec.transfer.HardLinkDecoder;
import io.venation.internal.codec.transfer.KeepDecoder;
import io.venation.internal.codec.transfer.SymbolicLinkDecoder;
import io.venation.internal.codec.transfer.TransferEndDecoder;
import io.venation.receipt.Digest;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import org.agrona.DirectBuffer;

/** Receives a dry run, which has no frames. It reports the entries that a transfer would copy or delete. One thread: the receiving agent. */
final class InboundPreview implements InboundContent {
    private final InboundRequest request;
    private final TargetPreview target;
    private boolean isEnded;

    InboundPreview(final InboundRequest request, final TargetPreview target) {
        this.request = request;
        this.target = target;
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        return request.flush();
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
                final byte[] path = request.entry(message.pathLength(), message::getPath);
                reportUnless(target.hasDirectory(path), path);
            }
            case DirectoryEndDecoder.TEMPLATE_ID ->
                onDirectoryEnd(new DirectoryEndDecoder().wrap(buffer, offset, blockLength, version));
            case FilePreviewDecoder.TEMPLATE_ID ->
                onFile(new FilePreviewDecoder().wrap(buffer, offset, blockLength, version));
            case SymbolicLinkDecoder.TEMPLATE_ID -> {
                final SymbolicLinkDecoder message =
                        new SymbolicLinkDecoder().wrap(buffer, offset, blockLength, version);
                final FileTime modified = EntryFields.modified(message.modifiedSeconds(), message.modifiedNanos());
                final Owner owner = request.owner(message.uid(), message.gid());
                final byte[] path = request.entry(message.pathLength(), message::getPath);
                reportUnless(
                        target.hasLink(path, EntryFields.linkText(message))
                                && !target.hasOtherAttributes(path, modified, owner),
                        path);
            }
            case HardLinkDecoder.TEMPLATE_ID -> {
                final HardLinkDecoder message = new HardLinkDecoder().wrap(buffer, offset, blockLength, version);
                final byte[] path = request.entry(message.pathLength(), message::getPath);
                reportUnless(
                        target.hasHardLink(path, EntryFields.path(message.originalLength(), message::getOriginal)),
                        path);
            }
            case ExcludeDecoder.TEMPLATE_ID ->
                request.onExclude(new ExcludeDecoder().wrap(buffer, offset, blockLength, version));
            case KeepDecoder.TEMPLATE_ID -> {
                final KeepDecoder message = new KeepDecoder().wrap(buffer, offset, blockLength, version);
                target.keep(request.entry(message.pathLength(), message::getPath));
            }
            case TransferEndDecoder.TEMPLATE_ID -> {
                final TransferEndDecoder message = new TransferEndDecoder().wrap(buffer, offset, blockLength, version);
                if (request.onEnd(message)) {
                    target.confirmCompleteScan();
                }
                isEnded = true;
            }
            default -> throw InboundTransfer.unexpected(header);
        }
    }

    /** Ignores the time of the top directory, which each copy sets again. */
    private void onDirectoryEnd(final DirectoryEndDecoder message) {
        final byte[] path = EntryFields.path(message.pathLength(), message::getPath);
        final FileTime modified =
                path.length == 0 ? null : EntryFields.modified(message.modifiedSeconds(), message.modifiedNanos());
        if (target.hasOtherDirectory(
                path, message.mode(), modified, request.owner(message.uid(), message.gid(), message.mode()))) {
            request.report(EntryOutcome.WOULD_COPY, path, "");
        }
    }

    private void onFile(final FilePreviewDecoder message) {
        final byte[] path = request.entry(message.pathLength(), message::getPath);
        final boolean looksEqual = target.hasFile(
                path,
                message.length(),
                message.mode(),
                EntryFields.modified(message.modifiedSeconds(), message.modifiedNanos()));
        reportUnless(
                request.has(TransferFeature.INCREMENTAL)
                        ? target.keepIfUnchanged(
                                path, EntryFields.stamp(message.stamp()), request.owner(message.uid(), message.gid()))
                        : looksEqual
                                && !target.hasOtherAttributes(
                                        path, null, request.owner(message.uid(), message.gid(), message.mode())),
                path);
    }

    private void reportUnless(final boolean isInPlace, final byte[] path) {
        if (!isInPlace) {
            target.whenReplaceable(path, () -> request.report(EntryOutcome.WOULD_COPY, path, ""));
        }
    }

    @Override
    public boolean isWaitingForDisk() {
        return false;
    }

    @Override
    public int expectedFrames() {
        return 0;
    }

    @Override
    public String put(final FrameBlock block) {
        return "a dry run has no frames";
    }

    @Override
    public String afterRejection() {
        return "nothing is written";
    }

    @Override
    public boolean isEnded() {
        return isEnded;
    }

    @Override
    public boolean finish() {
        return target.finish();
    }

    @Override
    public boolean isBusy() {
        return true;
    }

    @Override
    public String describe(final IOException error) {
        return InboundTransfer.named(error);
    }

    @Override
    public long byteCount() {
        return 0;
    }

    @Override
    public long fileCount() {
        return 0;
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
        target.close();
    }
}
