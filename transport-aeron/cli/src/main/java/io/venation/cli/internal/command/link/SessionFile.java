package io.venation.cli.internal.command.link;

import io.aeron.Image;
import io.venation.cli.internal.text.Amount;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.state.JournalHistory;
import io.venation.link.internal.write.SessionMark;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.agrona.CloseHelper;

/**
 * Stores an array of {@link SessionMark} in the directory of a journal. One write replaces a mark, so a kill cannot tear it. A loss of
 * power can leave an old mark, which makes a reported gap too large, but hides none.
 *
 * <p>One thread, which has the journal's writer. Storing a mark allocates nothing.
 */
final class SessionFile implements AutoCloseable {
    static final String NAME = SessionMark.FILE_NAME;

    /** So many publishers can join while the disk is full. */
    private static final int RESERVED_COUNT = 256;
    /** The image id of a mark that stands for the sessions of lost marks. */
    private static final long UNKNOWN_IMAGE = -1;

    private final Path path;
    private final long generation;
    private final UUID takeOver;
    private final FileChannel file;
    private final List<SessionMark> marks = new ArrayList<>();
    private final ByteBuffer bytes =
            ByteBuffer.allocateDirect(SessionMark.LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private final boolean isNew;
    private boolean mayLackSessions;

    private SessionFile(final Path directory) throws IOException {
        path = directory.resolve(NAME);
        try (JournalControl control = JournalControl.open(directory)) {
            generation = control.generation();
            final List<JournalHistory.Entry> takeOvers = control.state().history.takeOvers();
            takeOver = takeOvers.isEmpty()
                    ? SessionMark.NO_TAKE_OVER
                    : takeOvers.getLast().id();
        }
        isNew = !Files.exists(path);
        if (isNew) {
            final ByteBuffer empty = ByteBuffer.allocate(RESERVED_COUNT * SessionMark.LENGTH);
            while (empty.hasRemaining()) {
                empty.put(encode(new SessionMark(0)));
            }
            StoreFiles.PLAIN.replace(path, empty.flip());
        }
        file = StoreFiles.openExisting(path, true);
    }

    /** Opens or creates the file, and adjusts its marks to a journal with this many messages. */
    static SessionFile open(final Path directory, final long messageCount, final GapReporter gaps) throws IOException {
        final SessionFile sessions = new SessionFile(directory);
        try {
            sessions.recover(messageCount, gaps);
            return sessions;
        } catch (final IOException | RuntimeException e) {
            CloseHelper.quietClose(sessions);
            throw e;
        }
    }

    /** Recovers the marks for a writer that is no bridge, so that a gap gets its note before that writer's messages. */
    static void settle(final Path directory, final long messageCount, final GapReporter gaps) throws IOException {
        if (Files.exists(directory.resolve(NAME))) {
            open(directory, messageCount, gaps).close();
        }
    }

    private void recover(final long messageCount, final GapReporter gaps) throws IOException {
        final long slotCount = Math.max(RESERVED_COUNT, Math.ceilDiv(file.size(), SessionMark.LENGTH));
        boolean isDamaged = false;
        long writtenCount = 0;
        for (int i = 0; i < slotCount; i++) {
            final SessionMark mark = new SessionMark(i);
            StoreFiles.read(file, bytes.clear(), (long) i * SessionMark.LENGTH);
            if (!bytes.hasRemaining() && mark.isIntact(bytes)) {
                requireVersion();
                mark.read(bytes);
            } else {
                isDamaged = true;
            }
            writtenCount = Math.max(writtenCount, mark.journalCount);
            marks.add(mark);
        }
        if (isDamaged) {
            gaps.possibleGap(messageCount, path + " was damaged, so messages can be missing or repeat");
        }
        if (dropForeignBatches()) {
            gaps.possibleGap(
                    messageCount, "the journal has followed another site, so messages can be missing or repeat");
        } else if (writtenCount > messageCount) {
            gaps.possibleGap(
                    messageCount, "the journal had " + Amount.messages(writtenCount) + " before a loss of power");
        }
        mayLackSessions = marks.stream().anyMatch(mark -> mark.imageId == UNKNOWN_IMAGE);
        if (!mayLackSessions && (isDamaged || (isNew && messageCount > 0))) {
            mayLackSessions = true;
            final SessionMark unknown = allocate();
            unknown.state = SessionMark.LOST;
            unknown.imageId = UNKNOWN_IMAGE;
        }
        for (final SessionMark mark : marks) {
            mark.recover(messageCount);
            store(mark);
        }
    }

    /** Returns whether the journal can have messages of a session that has no mark. */
    boolean mayLackSessions() {
        return mayLackSessions;
    }

    /** Records for the next bridge that all live sessions have a mark. */
    void confirmSessions() throws IOException {
        for (int i = 0; i < marks.size(); i++) {
            if (marks.get(i).imageId == UNKNOWN_IMAGE) {
                marks.set(i, new SessionMark(i));
                store(marks.get(i));
            }
        }
    }

    private void requireVersion() throws StoreException {
        final int version = Byte.toUnsignedInt(bytes.get(SessionMark.VERSION_OFFSET));
        if (version != SessionMark.VERSION) {
            throw new StoreException(
                    path, "has format version " + version + ". This program reads only version " + SessionMark.VERSION);
        }
    }

    /** After a failback, the numbers of a batch can belong to messages of another site. Returns whether a mark is in doubt. */
    private boolean dropForeignBatches() {
        boolean isInDoubt = false;
        for (final SessionMark mark : marks) {
            final boolean hasForeignBatch = mark.batchEnd > mark.batchFirst && !mark.takeOver.equals(takeOver);
            if (mark.state != SessionMark.FREE && (mark.generation != generation || hasForeignBatch)) {
                mark.batchEnd = mark.batchFirst;
                isInDoubt = true;
            }
        }
        return isInDoubt;
    }

    /** Returns the mark of an image. A session that the journal does not know has position 0. The caller stores the mark. */
    SessionMark join(final Image image, final AeronStream stream, final long driverStartMs) {
        SessionMark found = null;
        for (final SessionMark mark : marks) {
            if (mark.state == SessionMark.FREE
                    || mark.isJoined
                    || mark.streamId != stream.id()
                    || mark.sessionId != image.sessionId()
                    || mark.initialTermId != image.initialTermId()) {
                continue;
            }
            if (mark.driverStartMs == driverStartMs && mark.imageId == image.correlationId()) {
                found = mark;
                break;
            }
            // Another image at an earlier position has new messages: a channel can fix the ids of its sessions.
            if (image.joinPosition() >= mark.position + mark.furtherCount
                    && (found == null || mark.position > found.position)) {
                found = mark;
            }
        }
        final SessionMark mark = found == null ? allocate() : found;
        mark.state = SessionMark.OPEN;
        mark.streamId = stream.id();
        mark.sessionId = image.sessionId();
        mark.initialTermId = image.initialTermId();
        mark.driverStartMs = driverStartMs;
        mark.imageId = image.correlationId();
        mark.isJoined = true;
        return mark;
    }

    /** Takes a free slot, or else that of the session that has been over for the longest time, or else a new one. */
    private SessionMark allocate() {
        SessionMark oldest = null;
        for (final SessionMark mark : marks) {
            if (mark.state == SessionMark.FREE) {
                return mark;
            }
            if (mark.state != SessionMark.OPEN
                    && !mark.isJoined
                    && (oldest == null || mark.batchEnd < oldest.batchEnd)) {
                oldest = mark;
            }
        }
        final SessionMark mark = new SessionMark(oldest == null ? marks.size() : oldest.slotIndex);
        if (oldest == null) {
            marks.add(mark);
        } else {
            marks.set(mark.slotIndex, mark);
        }
        return mark;
    }

    /** Returns whether no bridge can have run before, at this site or at an earlier original. */
    boolean isFirst() {
        return isNew && takeOver.equals(SessionMark.NO_TAKE_OVER);
    }

    /** Returns how many messages the bridge will skip if all open sessions return. */
    long furtherCount() {
        return absent().stream().mapToLong(mark -> mark.furtherCount).sum();
    }

    /** Returns the marks of the sessions that have neither an image nor a known end. */
    List<SessionMark> absent() {
        return marks.stream()
                .filter(mark -> mark.state == SessionMark.OPEN && !mark.isJoined)
                .toList();
    }

    void store(final SessionMark mark) throws IOException {
        try {
            StoreFiles.write(file, encode(mark), (long) mark.slotIndex * SessionMark.LENGTH);
        } catch (final IOException e) {
            throw new FileSystemException(path.toString(), null, e.getMessage());
        }
    }

    /** Makes the marks durable. */
    void force() throws IOException {
        StoreFiles.PLAIN.force(path, file);
    }

    private ByteBuffer encode(final SessionMark mark) {
        mark.generation = generation;
        mark.takeOver = takeOver;
        return mark.write(bytes);
    }

    @Override
    public void close() throws IOException {
        try (file) {
            force();
        }
    }
}
