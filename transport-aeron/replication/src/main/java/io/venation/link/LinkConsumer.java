package io.venation.link;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.RetentionHold;
import io.venation.journal.internal.ConsumerFile;
import io.venation.journal.internal.ConsumerPositions;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.JournalLock;
import io.venation.journal.internal.ReadPosition;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.journal.internal.StreamContent;
import io.venation.link.internal.read.FrameCursor;
import io.venation.link.internal.read.SharedReading;
import io.venation.message.MessageLimits;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Keeps the position of a named reader in the directory of a journal. The position is the number of the next message or, in a byte
 * stream, the sequence of the next frame.
 *
 * <p>Poll the reader of {@link #messages()} or {@link #frames()}, store the results, and then {@link #commit()}. After a crash, the
 * data since the last commit is delivered again. These readers stop at the watermark. After their {@code readUnacknowledged()}, they
 * return all data that is durable at this site.
 *
 * <p>A consumer belongs to one site until it is {@linkplain #share() shared}. It delays retention only if a {@link RetentionHold} names it.
 * At each site, one process at a time can open it. One thread.
 */
public final class LinkConsumer implements AutoCloseable {

    private final Path directory;
    private final String name;
    private final JournalControl control;
    private final SharedFile sharedFile;
    private StoreLock lock;
    private ConsumerFile file;
    private AutoCloseable reader;
    /** Null without a reader. */
    private FrameCursor cursor;

    private LongSupplier readerNext;
    private boolean isShared;

    /** Null unless the consumer is shared and has a reader. */
    private SharedReading sharedReading;

    private boolean isClosed;

    @FunctionalInterface
    private interface Seek {
        void to(long next) throws IOException;
    }

    private LinkConsumer(final Path directory, final String name) throws IOException {
        this.directory = directory;
        this.name = requireName(name);
        control = JournalControl.open(directory);
        sharedFile = new SharedFile(directory, control, name);
    }

    /**
     * Opens a consumer. A new one starts at the first kept data.
     *
     * @param directory of the journal.
     * @param name      see {@link #requireName}.
     * @return the consumer.
     * @throws IOException if the directory contains no journal, the consumer is open already, or the disk has no space for a new one.
     */
    public static LinkConsumer open(final Path directory, final String name) throws IOException {
        final LinkConsumer consumer = new LinkConsumer(directory, name);
        try {
            consumer.lock();
            return consumer;
        } catch (final IOException | RuntimeException e) {
            consumer.close();
            throw e;
        }
    }

    /**
     * Checks the name of a consumer, and returns it.
     *
     * @throws IllegalArgumentException unless it has 1 to 64 of the characters {@code A-Z a-z 0-9 . _ -}, and starts with a letter or digit.
     */
    public static String requireName(final String name) {
        return Consumers.requireName(name);
    }

    private void lock() throws IOException {
        final Path own = JournalLock.createBelow(directory, Consumers.directoryOf(directory, name));
        try {
            lock = StoreLock.take(own);
        } catch (final StoreException e) {
            throw new StoreException(
                    directory,
                    "consumer " + name + " is in use. Stop it, or choose another name (" + e.getMessage() + ")");
        } catch (final IOException e) {
            throw located(e);
        }
        file = new ConsumerFile(own, control.header().streamId());
        isShared = ConsumerPositions.isShared(directory, control, name);
        if (isShared && control.isWritable()) {
            control.add(Gauge.CONSUMER_CHANGES, 1); // the last process can have been killed before it told the link
        }
        if (!file.exists()) {
            StoreFiles.PLAIN.forceDirectory(directory);
            StoreFiles.PLAIN.forceDirectory(directory.resolve(Consumers.DIRECTORY));
        }
    }

    /**
     * Closes the reader, and replicates the position from now on, so that the consumer can continue at any site. If another site has shared
     * this name already, the lower position counts. A new consumer starts at the first kept data.
     *
     * <p>A shared consumer can repeat data, but never skips any. If a failover replaces data that it has passed, its position and its running
     * reader return to the fork without an error. The reader also returns if a commit finds that another site has committed a position
     * before the reader's start.
     *
     * @throws IOException if the local position is invalid, the journal has too many shared consumers, or the disk fails.
     */
    public synchronized void share() throws IOException {
        closeReader();
        if (isShared) {
            sharedStart();
            return;
        }
        final boolean isNew = !file.exists();
        final UUID epochId = control.state().epoch().id();
        final long generation = control.generation();
        final SharedPosition own =
                SharedPosition.of(isNew ? firstKept() : requirePosition().next(), epochId, generation);
        updateShared(
                own,
                (stored, offered, siteId) ->
                        stored != null && !stored.isRemoved() && (isNew || stored.next() <= offered.next())
                                ? stored
                                : offered.after(stored, siteId));
        final Path consumerDirectory = Consumers.directoryOf(directory, name);
        Files.deleteIfExists(consumerDirectory.resolve(ConsumerFile.NAME));
        isShared = true;
        StoreFiles.PLAIN.forceDirectory(consumerDirectory);
    }

    private long firstKept() throws IOException {
        if (control.isContentDecided() && control.content() == StreamContent.BYTES) {
            return Math.max(control.first(), Expiry.end(control));
        }
        final long readable = control.readable();
        try (LinkMessageReader messages = LinkMessageReader.open(directory)) {
            if (messages.lacksNumber() && messages.nextFrame() >= readable && control.first() > 0 && control.isCopy()) {
                throw new StoreException(
                        directory,
                        "this copy has not received its first message, so the new consumer " + name
                                + " has no start yet. Connect it, and try again");
            }
            return messages.next();
        }
    }

    /** Returns whether the position is replicated, because this site or another one has {@linkplain #share() shared} it. */
    public boolean isShared() {
        return isShared;
    }

    /** Calls {@link #messages(MessageLimits)} with the limits of the system properties. */
    public LinkMessageReader messages() throws IOException {
        return messages(MessageLimits.ofProperties());
    }

    /**
     * Opens a reader of messages at the committed position. The consumer closes it when it is closed or opens another one.
     *
     * @throws StoreException if the position is damaged or lies beyond the fork of a rewind. {@link #moveTo} sets another one.
     * @throws IOException    if the journal contains a byte stream, the disk fails, or the consumer is new at a copy that still waits for its
     *                        first message.
     */
    public synchronized LinkMessageReader messages(final MessageLimits limits) throws IOException {
        closeReader();
        final LinkMessageReader messages = LinkMessageReader.open(directory, limits);
        reader = messages;
        resume(messages.frames(), messages::next, messages::seek);
        return messages;
    }

    /** Does the same as {@link #messages()} for a byte stream. */
    public synchronized LinkReader frames() throws IOException {
        closeReader();
        final LinkReader frames = LinkReader.open(directory, Kernels.select());
        reader = frames;
        frames.frames().requireContent();
        resume(frames.frames(), frames::next, frames::seek);
        return frames;
    }

    /** Moves a new reader to the committed position. A new consumer commits the reader's position instead. */
    private void resume(final FrameCursor frames, final LongSupplier next, final Seek seek) throws IOException {
        if (isShared) {
            final SharedPosition start = sharedStart();
            seek.to(start.next());
            sharedReading = frames.consumeFrom(sharedFile, start);
        } else {
            if (file.exists()) {
                seek.to(requirePosition().next());
            } else {
                if (next.getAsLong() == 0 && control.first() > 0) { // the reader can lack its first number
                    seek.to(firstKept());
                }
                store(new ReadPosition(next.getAsLong(), frames.generation()));
            }
            frames.consumeFrom(requirePosition().generation());
        }
        cursor = frames;
        readerNext = next;
    }

    private ReadPosition requirePosition() throws IOException {
        final String problem = problem(directory, control, name, file.position());
        if (problem != null) {
            throw new StoreException(directory, problem);
        }
        return file.position();
    }

    private SharedPosition sharedStart() throws IOException {
        final SharedPosition stored = sharedFile.read();
        if (stored == null) {
            throw new StoreException(
                    directory,
                    "consumer " + name
                            + " has a position that is damaged or belongs to another stream. The next connection to another site restores it. Or set a new one for all sites: venation link consumer "
                            + directory + " " + name + " --to NUMBER");
        }
        return stored.isRemoved() ? moveShared(firstKept(), false) : stored;
    }

    private SharedPosition moveShared(final long next, final boolean isRemoved) throws IOException {
        final long generation = control.generation();
        return updateShared(
                new SharedPosition(next, control.state().epoch().id(), generation, Map.of(), isRemoved),
                (stored, offered, siteId) -> offered.after(stored, siteId));
    }

    private SharedPosition updateShared(final SharedPosition position, final SharedFile.Rule rule) throws IOException {
        try {
            return sharedFile.update(position, true, UUID::randomUUID, rule);
        } catch (final IOException e) {
            throw located(e);
        }
    }

    /** Returns why a consumer cannot continue at its stored position, or null. */
    static String problem(
            final Path directory, final JournalControl control, final String name, final ReadPosition position)
            throws IOException {
        final String problem = position == null
                ? "has a position that is damaged or belongs to another stream. Set a new one"
                : position.forkProblem(directory, control.content());
        return problem == null
                ? null
                : "consumer " + name + " " + problem + ": venation link consumer " + directory + " " + name
                        + " --to NUMBER";
    }

    /**
     * Makes the position of the reader durable, with one fsync if it has changed. Call this method between polls.
     *
     * @throws IllegalStateException if the consumer has no reader.
     * @throws IOException           if the disk fails.
     */
    public synchronized void commit() throws IOException {
        final ReadPosition reached = reached();
        if (!isShared) {
            store(reached);
            return;
        }
        try {
            sharedReading.commit(reached.next());
        } catch (final IOException e) {
            throw located(e);
        }
    }

    /**
     * Does the same as {@link #commit()} with an earlier position, for a caller that reads ahead of its results. The reader does not move.
     *
     * <p>After the reader of a shared consumer has returned to a fork, a number that it had passed can mean the former data. Such a number
     * commits only the fork, until {@link #commit()} is called.
     *
     * @param next the first message or frame that must be delivered again after a crash.
     * @throws IllegalArgumentException if {@code next} is negative or beyond the reader.
     */
    public synchronized void commit(final long next) throws IOException {
        final ReadPosition reached = reached();
        final long highest = isShared ? sharedReading.highest(reached.next()) : reached.next();
        if (next < 0 || next > highest) {
            throw new IllegalArgumentException("next=" + next + ": must be 0.." + highest);
        }
        if (!isShared) {
            store(new ReadPosition(next, reached.generation()));
            return;
        }
        try {
            sharedReading.commitEarlier(next);
        } catch (final IOException e) {
            throw located(e);
        }
    }

    private ReadPosition reached() {
        if (cursor == null) {
            throw new IllegalStateException(
                    "consumer " + name + " has no open reader: call messages() or frames() first");
        }
        return new ReadPosition(readerNext.getAsLong(), cursor.generation());
    }

    /**
     * Closes the reader, and commits another position.
     *
     * @param next the next message or frame, ≥ 0.
     * @throws IOException if the disk fails.
     */
    public synchronized void moveTo(final long next) throws IOException {
        if (next < 0) {
            throw new IllegalArgumentException("next=" + next + ": must be ≥ 0");
        }
        closeReader();
        if (isShared) {
            moveShared(next, false);
        } else {
            store(new ReadPosition(next, control.generation()));
        }
    }

    private void store(final ReadPosition position) throws IOException {
        if (!position.equals(file.position())) {
            control.requireInPlace();
            try {
                file.write(position);
            } catch (final IOException e) {
                throw located(e);
            }
        }
    }

    /** The error of a write or an fsync does not name its file. */
    private IOException located(final IOException error) {
        return error instanceof FileSystemException || error instanceof StoreException
                ? error
                : new FileSystemException(Consumers.directoryOf(directory, name).toString(), null, error.getMessage());
    }

    /** Returns the committed position, or -1 if the consumer has no valid one. */
    public synchronized long position() {
        try {
            final ReadPosition position =
                    isShared ? ConsumerPositions.position(directory, control, name) : file.position();
            return position == null ? -1 : position.next();
        } catch (final IOException _) {
            return -1;
        }
    }

    /**
     * Deletes a consumer. A shared one is deleted at all sites, unless one of them commits meanwhile.
     *
     * @return false if the journal has no consumer of this name.
     * @throws IOException if the consumer is open, or the disk fails.
     */
    public static boolean remove(final Path directory, final String name) throws IOException {
        try (LinkConsumer consumer = new LinkConsumer(directory, name)) {
            final Path own = Consumers.directoryOf(directory, name);
            if (!Files.isDirectory(own, LinkOption.NOFOLLOW_LINKS)) {
                return false;
            }
            consumer.lock();
            if (consumer.isShared) {
                consumer.moveShared(0, true);
                return true;
            }
            final boolean wasLocal = Files.deleteIfExists(own.resolve(ConsumerFile.NAME)); // while the lock file exists
            if (consumer.sharedFile.exists()) { // other sites need it
                StoreFiles.PLAIN.forceDirectory(own);
                return wasLocal;
            }
            try (Stream<Path> others = Files.list(own)) {
                for (final Path other : others.toList()) {
                    Files.delete(other);
                }
            }
            Files.delete(own);
            StoreFiles.PLAIN.forceDirectory(directory.resolve(Consumers.DIRECTORY));
            return true;
        }
    }

    private void closeReader() {
        if (isClosed) {
            throw new IllegalStateException("consumer " + name + " is closed");
        }
        CloseHelper.quietClose(reader);
        reader = null;
        cursor = null;
        sharedReading = null;
    }

    /** Closes the reader and releases the name. It does not commit. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            closeReader();
            isClosed = true;
            CloseHelper.quietCloseAll(lock, control);
        }
    }
}
