package io.venation.peer;

import io.venation.hashing.Kernels;
import io.venation.internal.codec.peer.BooleanType;
import io.venation.internal.codec.peer.ChangeKind;
import io.venation.internal.codec.peer.LogReplyEncoder;
import io.venation.internal.codec.peer.LogResult;
import io.venation.internal.codec.peer.LogRootReplyEncoder;
import io.venation.internal.codec.peer.LogRootsReplyEncoder;
import io.venation.receipt.Digest;
import io.venation.session.ControlWriter;
import io.venation.session.SessionException;
import io.venation.store.LogHandler;
import io.venation.store.LogLimit;
import io.venation.store.LogPosition;
import io.venation.store.StoreLog;
import io.venation.store.StoreReader;
import io.venation.store.VerifyPolicy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;

/**
 * Reads the log of a served store for one peer. The log stays open for requests that continue at the last position. A
 * request for another position or another limit opens it again.
 *
 * <p>One thread: that of {@link StoreQueries}, because it can take long to open a journal and to find its roots. The
 * serving thread writes the replies.
 */
final class ServedLog implements AutoCloseable {
    /** A prepared reply. */
    @FunctionalInterface
    interface Answer {
        /** Begins the message. The caller ends it. */
        void write(ControlWriter reply);
    }

    private final Path directory;
    private StoreReader store;
    private StoreLog log;
    private LogLimit limit;

    private List<Map.Entry<Digest, Long>> roots;
    private long rootsEnd;
    private boolean mayLackRoots;

    ServedLog(final Path directory) {
        this.directory = directory;
    }

    /**
     * Returns at most {@code count} changes after a position. If the position is null, returns no changes and the end
     * of the log.
     */
    Answer changes(final LogPosition from, final LogLimit shown, final int count) throws IOException {
        refresh();
        if (from == null) {
            open(store.log(shown), shown);
            return given(LogResult.OK, List.of());
        }
        if (log == null || limit != shown || !log.position().equals(from)) {
            open(store.log(from, shown), shown);
        }
        final Changes changes = new Changes();
        final int polled = log.poll(changes, count);
        final LogResult result = switch (polled) {
            case StoreLog.REPLACED -> LogResult.REPLACED;
            case StoreLog.DAMAGED -> LogResult.DAMAGED;
            default -> LogResult.OK;
        };
        return given(result, changes.recorded);
    }

    private Answer given(final LogResult result, final List<LogChange> recorded) {
        final List<LogChange> changes = recorded.stream()
                .map(change -> change.isOfRoot() ? change.withRoot(log.isRoot(change.digest())) : change)
                .toList();
        final long end = log.end();
        final byte[] next = log.position().toString().getBytes(StandardCharsets.US_ASCII);
        return reply -> {
            final LogReplyEncoder message =
                    reply.begin(new LogReplyEncoder()).result(result).end(end);
            final LogReplyEncoder.ChangesEncoder group = message.changesCount(changes.size());
            final byte[] digest = new byte[PeerProtocol.DIGEST_LENGTH];
            for (final LogChange change : changes) {
                change.digest().write(digest, 0);
                group.next()
                        .sequence(change.sequence())
                        .checksum(change.checksum())
                        .kind(change.kind())
                        .isRoot(bool(change.isRoot()))
                        .putDigest(digest, 0, digest.length);
            }
            message.putNext(next, 0, next.length);
        };
    }

    /** Returns the roots at the end of the log, from an index. Index 0 reads the list again. */
    Answer roots(final LogLimit shown, final long from) throws IOException {
        refresh();
        if (from == 0) {
            openIfNeeded(shown);
            roots = List.copyOf(log.roots().entrySet());
            rootsEnd = log.end();
            mayLackRoots = store.mayLackRoots();
        } else if (roots == null || from < 0 || from > roots.size()) {
            throw new SessionException("request for roots of the log from index " + from + ", which does not exist");
        }
        final int total = roots.size();
        final List<Map.Entry<Digest, Long>> some =
                roots.subList((int) from, (int) Math.min(total, from + PeerProtocol.LOG_ROOTS_LIMIT));
        final long end = rootsEnd;
        final boolean areUnknown = mayLackRoots;
        return reply -> {
            final LogRootsReplyEncoder.RootsEncoder group = reply.begin(new LogRootsReplyEncoder())
                    .end(end)
                    .areUnknown(bool(areUnknown))
                    .total(total)
                    .rootsCount(some.size());
            final byte[] digest = new byte[PeerProtocol.DIGEST_LENGTH];
            for (final Map.Entry<Digest, Long> root : some) {
                root.getKey().write(digest, 0);
                group.next().pins(root.getValue()).putDigest(digest, 0, digest.length);
            }
        };
    }

    /** Returns whether a frame is a root at the end of the log. */
    Answer root(final LogLimit shown, final Digest address) throws IOException {
        refresh();
        openIfNeeded(shown);
        final boolean isRoot = log.isRoot(address);
        final long end = log.end();
        return reply -> reply.begin(new LogRootReplyEncoder()).end(end).isRoot(bool(isRoot));
    }

    private static BooleanType bool(final boolean value) {
        return value ? BooleanType.T : BooleanType.F;
    }

    private void refresh() throws IOException {
        if (store == null) {
            store = new StoreReader(directory, Kernels.select(), VerifyPolicy.NEVER);
        }
        store.refresh(); // opens the index again, if the writer has replaced it
        store.leave();
    }

    private void openIfNeeded(final LogLimit shown) throws IOException {
        if (log == null || limit != shown) {
            open(store.log(shown), shown);
        }
    }

    private void open(final StoreLog opened, final LogLimit shown) {
        CloseHelper.close(log);
        log = opened;
        limit = shown;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(log, store);
        log = null;
        store = null;
    }

    private final class Changes implements LogHandler {
        private final List<LogChange> recorded = new ArrayList<>();

        private void add(final ChangeKind kind, final long sequence, final Digest digest) {
            recorded.add(new LogChange(kind, sequence, log.position().checksum(), false, digest));
        }

        @Override
        public void onPut(final long sequence, final long digest, final long receipt) {
            add(ChangeKind.PUT, sequence, Digest.read(digest));
        }

        @Override
        public void onPin(final long sequence, final long digest) {
            add(ChangeKind.PIN, sequence, Digest.read(digest));
        }

        @Override
        public void onUnpin(final long sequence, final long digest) {
            add(ChangeKind.UNPIN, sequence, Digest.read(digest));
        }

        @Override
        public void onFree(final long sequence, final long digest) {
            add(ChangeKind.FREE, sequence, Digest.read(digest));
        }

        @Override
        public void onQuarantine(final long sequence, final long digest) {
            add(ChangeKind.QUARANTINE, sequence, Digest.read(digest));
        }

        @Override
        public void onRoots(final long sequence, final boolean areKnown) {
            add(areKnown ? ChangeKind.ROOTS_KNOWN : ChangeKind.ROOTS_UNKNOWN, sequence, LogChange.NO_DIGEST);
        }
    }
}
