package io.venation.link.internal.wire;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.link.internal.wire.ConsumerExchange.Sender;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** Merges the positions of a peer into the files. The thread of the lane adds them, and a worker stores them. */
final class PositionStore {
    /** The consumers and the reserved positions. */
    private static final int NAME_LIMIT = 2 * SharedFile.Room.FILE_LIMIT;

    private final Sender sender;
    private final UUID streamId;
    private final Map<String, SharedPosition> unstored = new ConcurrentHashMap<>();

    /** The consumers that the source has, as far as this lane knows. */
    private final Set<String> announced = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    PositionStore(final Sender sender, final UUID streamId) {
        this.sender = sender;
        this.streamId = streamId;
    }

    /** Returns false if too many positions are waiting. */
    boolean add(final String name, final SharedPosition position) {
        if (unstored.size() >= NAME_LIMIT && !unstored.containsKey(name)) {
            return false;
        }
        if (position.isRemoved()) {
            announced.remove(name);
        } else if (announced.size() < NAME_LIMIT) {
            announced.add(name);
        }
        unstored.put(name, position);
        return true;
    }

    boolean isEmpty() {
        return unstored.isEmpty();
    }

    /**
     * Runs in the worker. The lane's thread can close its own control file at any time.
     *
     * @return whether all positions that were added before the call are durable.
     * @throws IOException the last error, after an attempt for each position.
     */
    boolean storeAll(final Path directory) throws IOException {
        if (isClosed || unstored.isEmpty()) {
            return !isClosed;
        }
        try (JournalControl control = JournalControl.open(directory)) {
            boolean isComplete = control.header().streamId().equals(streamId);
            IOException failure = null;
            for (final Map.Entry<String, SharedPosition> entry : (isComplete
                            ? Map.copyOf(unstored)
                            : Map.<String, SharedPosition>of())
                    .entrySet().stream().sorted(Map.Entry.comparingByKey()).toList()) {
                try {
                    isComplete &= !isClosed && store(directory, control, entry.getKey(), entry.getValue());
                } catch (final IOException e) {
                    failure = e;
                }
            }
            if (failure != null) {
                throw failure;
            }
            return isComplete;
        }
    }

    private boolean store(
            final Path directory, final JournalControl control, final String name, final SharedPosition position)
            throws IOException {
        final SharedFile file = new SharedFile(directory, control, name);
        // An original takes a position that is not permitted only in place of a damaged one.
        final boolean isIgnored =
                !control.isCopy() && !position.origin().isPermitted() && (!file.exists() || file.read() != null);
        try {
            if (!isIgnored) {
                if (file.update(position, false, UUID::randomUUID, (stored, offered, _) -> merge(stored, offered))
                        == null) {
                    return false;
                }
                if (sender != Sender.SINK) {
                    file.force();
                }
            }
        } catch (final StoreException e) {
            if (sender == Sender.SINK) { // another attempt would fail too
                unstored.remove(name, position);
            } else if (new SharedFile.Room(directory, control)
                    .forgetOldest((other, stored) -> stored.note() != null && !announced.contains(other))) {
                return false; // that group has expired while this site was away
            }
            throw e;
        }
        unstored.remove(name, position);
        return true;
    }

    /** A copy that may become the original drops what has come through other sites, when the original itself sends a position. */
    private SharedPosition merge(final SharedPosition stored, final SharedPosition offered) {
        return stored == null
                        || (sender == Sender.ORIGINAL
                                && offered.origin().isPermitted()
                                && !stored.origin().isPermitted())
                ? offered
                : stored.merge(offered);
    }

    /** Drops the positions that are not stored yet. */
    void close() {
        isClosed = true;
    }
}
