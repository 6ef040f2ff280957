package io.venation.transfer;

import io.venation.file.Excludes;
import io.venation.file.FileTreeException;
import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.Owner;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.target.FileCommitter;
import io.venation.file.internal.target.TargetOptions;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.transfer.ChangeCheckDecoder;
import io.venation.internal.codec.transfer.ChunkedFileBeginDecoder;
import io.venation.internal.codec.transfer.EntryOutcome;
import io.venation.internal.codec.transfer.EntryReportEncoder;
import io.venation.internal.codec.transfer.ExcludeDecoder;
import io.venation.internal.codec.transfer.HardLinkDecoder;
import io.venation.internal.codec.transfer.KeepDecoder;
import io.venation.internal.codec.transfer.OfferDecoder;
import io.venation.internal.codec.transfer.ScanEndDecoder;
import io.venation.internal.codec.transfer.ScanEntryDecoder;
import io.venation.internal.codec.transfer.TransferEndDecoder;
import io.venation.internal.codec.transfer.TransferRequestDecoder;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.transfer.internal.TransferFeature;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies the features that a sender has requested: it derives the options of the target, and reports failed and previewed entries to the
 * sender. The transfer does no other work while reports wait, which bounds their number. One thread: the receiving agent.
 */
final class InboundRequest implements AutoCloseable {
    /** Heap for an entry in one hash table of the target, including the growth of the table. */
    private static final int ENTRY_BYTES = 56;
    /** Heap for each byte of a compiled pattern. */
    private static final int PATTERN_BYTES = 128;

    private static final int PATTERNS_LENGTH_LIMIT = 1 << 20;

    private final Session session;
    private final int bits;
    private final Set<TransferFeature> features;
    private final HeapBudget heap;
    private final Queue<Consumer<EntryReportEncoder>> reports = new ArrayDeque<>();
    private final List<byte[]> patterns = new ArrayList<>();
    private final byte[] source = new byte[TransferRequestDecoder.sourceLength()];
    private final byte[] name;
    private final byte[] place;
    private final long deleteLimit;
    private int patternsLength;
    private Excludes excludes = Excludes.NONE;
    private long deletedCount;
    private long failedCount;

    /** Reads the rest of a request after its name. */
    InboundRequest(
            final Session session, final TransferRequestDecoder message, final byte[] name, final HeapBudget heap) {
        this.name = name;
        this.session = session;
        this.heap = heap;
        message.getSource(source, 0, source.length);
        bits = message.features();
        features = TransferFeature.ofBits(bits);
        deleteLimit = Math.max(0, message.deleteLimit());
        place = EntryFields.path(message.placeLength(), message::getPlace);
        final int deletionBits = has(TransferFeature.DELETE)
                ? TransferProtocol.GUARD | TransferProtocol.GUARD_NAME | TransferProtocol.DELETE_BEFORE
                : 0;
        if ((bits & ~(TransferProtocol.CONTINUE | deletionBits)) != TransferFeature.bits(features)) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "the sender requests unknown features");
        }
    }

    Set<TransferFeature> features() {
        return Set.copyOf(features);
    }

    boolean has(final TransferFeature feature) {
        return features.contains(feature);
    }

    private boolean deletesBefore() {
        return (bits & TransferProtocol.DELETE_BEFORE) != 0;
    }

    HeapBudget heap() {
        return heap;
    }

    /** Refuses a message of a feature that was not requested, and therefore not permitted. */
    void requireRequested(final MessageHeaderDecoder header) {
        final boolean isRequested = switch (header.templateId()) {
            case ChangeCheckDecoder.TEMPLATE_ID, ChunkedFileBeginDecoder.TEMPLATE_ID, OfferDecoder.TEMPLATE_ID ->
                has(TransferFeature.INCREMENTAL);
            case ExcludeDecoder.TEMPLATE_ID, KeepDecoder.TEMPLATE_ID -> has(TransferFeature.DELETE);
            case ScanEntryDecoder.TEMPLATE_ID, ScanEndDecoder.TEMPLATE_ID -> deletesBefore();
            case HardLinkDecoder.TEMPLATE_ID -> has(TransferFeature.HARD_LINKS);
            default -> true;
        };
        if (!isRequested) {
            throw InboundTransfer.unexpected(header);
        }
    }

    /** Returns the options of the target. A single file is the whole transfer, so its failure always ends it. */
    TargetOptions targetOptions(final boolean isFile) {
        final boolean continues = (bits & TransferProtocol.CONTINUE) != 0 && !isFile;
        final TargetOptions options = new TargetOptions((path, failure) -> {
                    if (!continues) {
                        throw failure;
                    }
                    onFailure(path, failure);
                })
                .incremental()
                .source(source)
                .description(place)
                .indexHeap(heap::tryTake)
                .onWarning((path, text) -> report(EntryOutcome.WARNING, path, text));
        if (has(TransferFeature.DELETE)) {
            options.delete((path, isDirectory) -> excludes.excludes(path, isDirectory), this::onDeleted)
                    .deleteLimit(deleteLimit);
        }
        if ((bits & TransferProtocol.GUARD) != 0) {
            options.refuseMistakes((bits & TransferProtocol.GUARD_NAME) != 0 ? name : new byte[0]);
        }
        return has(TransferFeature.HARD_LINKS) ? options.hardLinks() : options;
    }

    private void onFailure(final byte[] path, final FileTreeException failure) {
        heap.take(2L * ENTRY_BYTES + path.length); // the target remembers failed directories
        failedCount++;
        report(
                EntryOutcome.FAILED,
                path,
                "at the target: " + FileCommitter.reason(failure.getCause() == null ? failure : failure.getCause()));
    }

    private void onDeleted(final byte[] path) {
        deletedCount++;
        if (has(TransferFeature.DRY_RUN)) {
            report(EntryOutcome.WOULD_DELETE, path, "");
        }
    }

    /** Accounts for an entry that the target remembers for deletion or hard links, and returns its path. */
    byte[] entry(final int length, final ControlText.Getter path) {
        countEntry();
        return EntryFields.path(length, path);
    }

    void countEntry() {
        heap.take((has(TransferFeature.DELETE) ? ENTRY_BYTES : 0L)
                + (has(TransferFeature.HARD_LINKS) ? ENTRY_BYTES : 0L));
    }

    /** Returns a stamp for the index, or null if the file cannot be recorded there. */
    byte[] indexStamp(final long stamp) {
        return stamp != TransferProtocol.NO_STAMP && heap.tryTake(ENTRY_BYTES) ? EntryFields.stamp(stamp) : null;
    }

    /** Returns null unless owners were requested. */
    Owner owner(final long uid, final long gid) {
        return has(TransferFeature.OWNERS) ? new Owner((int) uid, (int) gid) : null;
    }

    /** Does the same for an entry with a mode. If groups were requested, and the mode depends on the group, returns that. */
    Owner owner(final long uid, final long gid, final int mode) {
        return has(TransferFeature.GROUPS) && !has(TransferFeature.OWNERS) && CopiedModes.dependsOnGroup(mode)
                ? Owner.ofGroup((int) gid)
                : owner(uid, gid);
    }

    void onExclude(final ExcludeDecoder message) {
        final byte[] pattern = EntryFields.path(message.patternLength(), message::getPattern);
        patternsLength += pattern.length + 1;
        if (patternsLength > PATTERNS_LENGTH_LIMIT) {
            throw new SessionException(
                    "with --delete, the exclude patterns may have at most 1 MiB: use fewer patterns");
        }
        heap.take((pattern.length + 1L) * PATTERN_BYTES);
        patterns.add(pattern);
    }

    /** Applies the patterns, before a deletion. */
    void onScanEnd() {
        excludes = Excludes.of(patterns);
    }

    /** Receives the end of a transfer of files, and returns whether the deletion is due. */
    boolean onEnd(final TransferEndDecoder message) {
        onScanEnd();
        final boolean isComplete = onEnd(message.unreadCount()) || message.unreadCount() == message.busyCount();
        return isComplete && !deletesBefore();
    }

    /** Receives the number of entries that the sender could not read, and returns whether it has read all. */
    boolean onEnd(final long unreadCount) {
        if (unreadCount == 0) {
            return true;
        }
        failedCount += Math.clamp(unreadCount, 1, Integer.MAX_VALUE);
        return false;
    }

    void report(final EntryOutcome outcome, final byte[] relative, final String reason) {
        final byte[] path = relative.length == 0 ? new byte[] {'.'} : relative;
        final byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        reports.add(message -> message.outcome(outcome)
                .putPath(path, 0, Math.min(path.length, RawPath.LENGTH_LIMIT))
                .putReason(text, 0, Math.min(text.length, RawPath.LENGTH_LIMIT)));
    }

    /** Sends the waiting reports. Returns false if the sender must read first. */
    boolean flush() {
        while (session.flush() == 1) {
            if (reports.isEmpty()) {
                return true;
            }
            reports.remove().accept(session.out().begin(new EntryReportEncoder()));
            session.out().end();
        }
        return false;
    }

    long deletedCount() {
        return deletedCount;
    }

    long failedCount() {
        return failedCount;
    }

    @Override
    public void close() {
        heap.close();
    }
}
