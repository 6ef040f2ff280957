package io.venation.transfer;

import io.venation.file.OmittedEntries;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.FileTreeWalk;
import io.venation.internal.codec.transfer.ExcludeEncoder;
import io.venation.internal.codec.transfer.KeepEncoder;
import io.venation.internal.codec.transfer.ScanEndEncoder;
import io.venation.internal.codec.transfer.ScanEntryEncoder;
import io.venation.session.Session;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Tells the receiver of one session which entries it must not delete, although they are not sent. If the deletion precedes the copy, it
 * first names all entries, in a walk of its own. One thread: the sending agent.
 */
final class KeptEntries implements AutoCloseable {
    private final Session session;
    private final OutboundDeletion deletion;
    private final boolean deletes;
    private final Consumer<String> onWarning;
    private final Queue<byte[]> excludes = new ArrayDeque<>();
    private final Queue<byte[]> keeps = new ArrayDeque<>();
    private final OmittedEntries scanFailures = new OmittedEntries();
    /** Null unless the deletion precedes the copy and has not started. */
    private FileTreeWalk scan;

    private long busyCount;

    KeptEntries(
            final Session session,
            final Path root,
            final SendOptions options,
            final OutboundDeletion deletion,
            final Consumer<String> onWarning) {
        this.session = session;
        this.deletion = deletion;
        this.onWarning = onWarning;
        deletes = options.has(TransferFeature.DELETE);
        if (deletes) {
            excludes.addAll(options.source().excludes().patterns());
        }
        if (deletion.isBefore()) {
            scan = new FileTreeWalk(root, options.source(), scanFailures);
            watch(scan);
        }
    }

    /** Keeps the entries that a walk skips, or finds busy. */
    void watch(final FileTreeWalk walk) {
        walk.onSkipped(this::keep);
        walk.onBusy(this::keepBusy);
    }

    void keep(final byte[] relative) {
        if (deletes && RawPath.defect(relative) == null) {
            keeps.add(relative);
        }
    }

    /** Keeps an entry that has failed because it changed or vanished. */
    void keepBusy(final byte[] relative) {
        if (deletes) {
            keep(relative);
            busyCount++;
        }
    }

    boolean hasWork() {
        return !excludes.isEmpty() || !keeps.isEmpty() || scan != null;
    }

    /** Returns the walk that {@link #step} moves, or null. */
    FileTreeWalk scan() {
        return scan;
    }

    /** Writes at most one message. */
    void step() throws IOException {
        if (!excludes.isEmpty()) {
            final byte[] pattern = excludes.remove();
            session.out().begin(new ExcludeEncoder()).putPattern(pattern, 0, pattern.length);
            session.out().end();
        } else if (!keeps.isEmpty()) {
            final byte[] path = keeps.remove();
            session.out().begin(new KeepEncoder()).putPath(path, 0, path.length);
            session.out().end();
        } else if (scan.next()) {
            name(scan.relative());
        } else if (keeps.isEmpty()) {
            close();
            if (permitsDeletion(scanFailures.failedCount())) {
                session.out().begin(new ScanEndEncoder());
                session.out().end();
            }
            busyCount = 0;
        }
    }

    private void name(final byte[] path) {
        if (path.length > 0 && scan.kind() != FileTreeWalk.Kind.DIRECTORY_END) {
            session.out().begin(new ScanEntryEncoder()).putPath(path, 0, path.length);
            session.out().end();
            if (scan.kind() == FileTreeWalk.Kind.DIRECTORY_BEGIN && scan.isOtherFileSystem()) {
                keep(path);
            }
        }
    }

    private boolean permitsDeletion(final long unreadCount) {
        if (unreadCount > busyCount) {
            onWarning.accept("--delete removes nothing, because a part of the source could not be read");
            return false;
        }
        deletion.onStarted();
        return true;
    }

    /** Ends the copy, and returns how many of the unread entries were busy. */
    long end(final long unreadCount) {
        if (deletes && !deletion.isBefore()) {
            permitsDeletion(unreadCount);
        }
        return busyCount;
    }

    @Override
    public void close() {
        CloseHelper.close(scan);
        scan = null;
    }
}
