package io.venation.peer;

import io.venation.internal.codec.peer.BooleanType;
import io.venation.internal.codec.peer.ChangeLimit;
import io.venation.internal.codec.peer.LogReplyDecoder;
import io.venation.internal.codec.peer.LogRequestEncoder;
import io.venation.internal.codec.peer.LogRootReplyDecoder;
import io.venation.internal.codec.peer.LogRootRequestEncoder;
import io.venation.internal.codec.peer.LogRootsReplyDecoder;
import io.venation.internal.codec.peer.LogRootsRequestEncoder;
import io.venation.receipt.Digest;
import io.venation.session.internal.ControlText;
import io.venation.store.LogHandler;
import io.venation.store.LogLimit;
import io.venation.store.LogPosition;
import io.venation.store.StoreLog;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the log of a served store. Each request contains its position, so the server needs no state. A poll sends one
 * request. Its reply also tells for each pin and unpin whether the frame is a root at the end of the log.
 *
 * <p>One thread: that of the source.
 */
final class PeerLog implements StoreLog {
    private static final long NO_RECEIPT = 0;

    private final StoreClient peer;
    private final ChangeLimit limit;
    private final Arena arena = Arena.ofAuto();
    private final long digest = arena.allocate(PeerProtocol.DIGEST_LENGTH, 8).address();
    private final byte[] digestBytes = new byte[PeerProtocol.DIGEST_LENGTH];
    private final List<LogChange> changes = new ArrayList<>();
    /** Root states from the last reply. A lookup removes its entry, so the next lookup asks the server again. */
    private final Map<Digest, Boolean> rootStates = new HashMap<>();

    /** Null until the server has returned the end of its log. */
    private LogPosition position;

    private long end;

    private int outcome;
    private LogPosition next;
    private boolean isRoot;
    private boolean mayLackRoots;
    private long rootTotal;

    /** Reads from the end of the log. */
    PeerLog(final StoreClient peer, final LogLimit limit) {
        this.peer = peer;
        this.limit = limit == LogLimit.DURABLE ? ChangeLimit.DURABLE : ChangeLimit.PUBLISHED;
        ask(1);
        if (outcome != 0 || !changes.isEmpty()) {
            throw peer.protocol("changes after the end of the log");
        }
        position = next;
    }

    /** Reads from a position. */
    PeerLog(final StoreClient peer, final LogPosition from, final LogLimit limit) {
        this.peer = peer;
        this.limit = limit == LogLimit.DURABLE ? ChangeLimit.DURABLE : ChangeLimit.PUBLISHED;
        position = from;
        end = from.sequence();
    }

    @Override
    public int poll(final LogHandler handler, final int limit) {
        if (limit <= 0) {
            throw new IllegalArgumentException("limit=" + limit + ": must be above 0");
        }
        rootStates.clear();
        ask(Math.min(limit, PeerProtocol.CHANGES_LIMIT));
        if (outcome != 0) {
            return outcome;
        }
        for (final LogChange change : changes) {
            if (change.isOfRoot()) {
                rootStates.put(change.digest(), change.isRoot());
            }
        }
        for (final LogChange change : changes) {
            position = new LogPosition(next.store(), next.generation(), change.sequence(), change.checksum());
            show(handler, change);
        }
        position = next;
        Reference.reachabilityFence(this);
        return changes.size();
    }

    private void show(final LogHandler handler, final LogChange change) {
        change.digest().write(digest);
        final long sequence = change.sequence();
        switch (change.kind()) {
            case PUT -> handler.onPut(sequence, digest, NO_RECEIPT);
            case PIN -> handler.onPin(sequence, digest);
            case UNPIN -> handler.onUnpin(sequence, digest);
            case FREE -> handler.onFree(sequence, digest);
            case QUARANTINE -> handler.onQuarantine(sequence, digest);
            case ROOTS_UNKNOWN -> handler.onRoots(sequence, false);
            case ROOTS_KNOWN -> handler.onRoots(sequence, true);
            case SBE_UNKNOWN, NULL_VAL -> throw peer.protocol("change of unknown kind");
        }
    }

    private void ask(final int count) {
        final byte[] from = position == null ? new byte[0] : position.toString().getBytes(StandardCharsets.US_ASCII);
        changes.clear();
        peer.ask(
                control -> control.begin(new LogRequestEncoder())
                        .changeLimit(limit)
                        .count(count)
                        .putFrom(from, 0, from.length),
                LogReplyDecoder.TEMPLATE_ID,
                (buffer, offset, blockLength, version) ->
                        onGiven(new LogReplyDecoder().wrap(buffer, offset, blockLength, version), count));
    }

    private void onGiven(final LogReplyDecoder message, final int count) {
        outcome = switch (message.result()) {
            case OK -> 0;
            case REPLACED -> REPLACED;
            case DAMAGED -> DAMAGED;
            default -> throw peer.protocol("unknown result of a log request");
        };
        final long shown = message.end();
        final LogReplyDecoder.ChangesDecoder group = message.changes();
        if (group.count() > (outcome == 0 ? count : 0)) {
            throw peer.protocol(group.count() + " changes, " + count + " were requested");
        }
        while (group.hasNext()) {
            group.next().getDigest(digestBytes, 0, PeerProtocol.DIGEST_LENGTH);
            changes.add(new LogChange(
                    group.kind(),
                    group.sequence(),
                    group.checksum(),
                    group.isRoot() == BooleanType.T,
                    Digest.read(digestBytes, 0)));
        }
        next = LogPosition.parse(new String(
                ControlText.bytes(message.nextLength(), PeerProtocol.POSITION_LIMIT, message::getNext),
                StandardCharsets.ISO_8859_1));
        if (outcome == 0) {
            requireOnward(shown);
        }
        end = shown;
    }

    /**
     * Checks that the changes are in order, between the requested position and the next one, and before the end of the
     * log.
     */
    private void requireOnward(final long shown) {
        long before = position == null ? -1 : position.sequence() - 1;
        boolean isOnward =
                position == null || next.store().equals(position.store()) && next.generation() == position.generation();
        for (final LogChange change : changes) {
            isOnward &= change.sequence() > before;
            before = change.sequence();
        }
        if (!isOnward || next.sequence() <= before || next.sequence() > shown) {
            throw peer.protocol("log from " + position + " continues at " + next + ", its end is at " + shown);
        }
    }

    @Override
    public LogPosition position() {
        return position;
    }

    @Override
    public long end() {
        return end;
    }

    @Override
    public boolean isRoot(final Digest digest) {
        final Boolean known = rootStates.remove(digest);
        if (known != null) {
            return known;
        }
        digest.write(digestBytes, 0);
        peer.ask(
                control -> control.begin(new LogRootRequestEncoder())
                        .changeLimit(limit)
                        .putDigest(digestBytes, 0, PeerProtocol.DIGEST_LENGTH),
                LogRootReplyDecoder.TEMPLATE_ID,
                (buffer, offset, blockLength, version) -> {
                    final LogRootReplyDecoder message =
                            new LogRootReplyDecoder().wrap(buffer, offset, blockLength, version);
                    end = message.end();
                    isRoot = message.isRoot() == BooleanType.T;
                });
        return isRoot;
    }

    @Override
    public Map<Digest, Long> roots() {
        final Map<Digest, Long> roots = new LinkedHashMap<>();
        askRoots(roots);
        while (roots.size() < rootTotal) {
            askRoots(roots);
        }
        return Collections.unmodifiableMap(roots);
    }

    /** Returns whether roots may be missing. */
    boolean mayLackRoots() {
        askRoots(new LinkedHashMap<>());
        return mayLackRoots;
    }

    private void askRoots(final Map<Digest, Long> roots) {
        peer.ask(
                control -> control.begin(new LogRootsRequestEncoder())
                        .changeLimit(limit)
                        .from(roots.size()),
                LogRootsReplyDecoder.TEMPLATE_ID,
                (buffer, offset, blockLength, version) ->
                        onRoots(new LogRootsReplyDecoder().wrap(buffer, offset, blockLength, version), roots));
    }

    private void onRoots(final LogRootsReplyDecoder message, final Map<Digest, Long> roots) {
        final int before = roots.size();
        rootTotal = message.total();
        end = message.end();
        mayLackRoots = message.areUnknown() == BooleanType.T;
        final LogRootsReplyDecoder.RootsDecoder group = message.roots();
        final int count = group.count();
        if (rootTotal < 0
                || rootTotal > PeerProtocol.ROOTS_TOTAL_LIMIT
                || count > PeerProtocol.LOG_ROOTS_LIMIT
                || count == 0 && before < rootTotal
                || before + count > rootTotal) {
            throw peer.protocol(count + " roots after " + before + " of " + rootTotal);
        }
        while (group.hasNext()) {
            group.next().getDigest(digestBytes, 0, PeerProtocol.DIGEST_LENGTH);
            roots.put(Digest.read(digestBytes, 0), group.pins());
        }
        if (roots.size() != before + count) {
            throw peer.protocol("duplicate root");
        }
    }

    @Override
    public void close() {
        rootStates.clear();
    }
}
