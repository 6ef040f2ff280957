package io.venation.store.internal;

import io.venation.internal.PrivateFiles;
import io.venation.internal.SystemLock;
import io.venation.store.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Ensures that a store or a journal has one writer, with the operating system's lock on the file {@value #NAME}. The
 * system releases the lock when the process ends. The text in the file identifies the writer in the error message for
 * others. Any thread.
 */
public final class StoreLock implements AutoCloseable {
    /**
     * The first file of a store. No other program uses this name, so a directory with only this file may become a
     * store.
     */
    public static final String NAME = PrivateFiles.STORE_LOCK;

    /**
     * The directories that this process has locked. It must not open a locked file again, because that can release a
     * {@link SystemLock} without the native library. Its monitor is held while a lock is taken or tested.
     */
    private static final Set<Path> HELD = new HashSet<>();

    private static final String STARTED =
            ProcessHandle.current().info().startInstant().map(Instant::toString).orElse("at an unknown time");

    private static final int TEXT_LIMIT = 1_024;
    private static final int ATTEMPT_COUNT = 10;
    /** Attempts while only readers have the lock: at least 30 s. */
    private static final int READER_ATTEMPT_COUNT = 6_000;

    private static final long ATTEMPT_INTERVAL_MS = 5;

    private final Path directory;
    private final FileChannel channel;
    private final SystemLock lock;
    private boolean isClosed;

    private StoreLock(final Path directory, final FileChannel channel, final SystemLock lock) {
        this.lock = lock;
        this.directory = directory;
        this.channel = channel;
    }

    /**
     * Creates the lock file of a new store or journal, so that only its owner can read this file and all later ones.
     *
     * @param directory that has no data yet.
     * @throws IOException if the file cannot be created, or belongs to another user.
     */
    public static void createPrivate(final Path directory) throws IOException {
        final Path path = directory.resolve(NAME);
        synchronized (HELD) {
            try {
                Files.createFile(path, PrivateFiles.FILE);
            } catch (final FileAlreadyExistsException _) { // from an interrupted or a concurrent creation
                if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                    Files.setPosixFilePermissions(path, PrivateFiles.FILE.value());
                }
            }
        }
    }

    /**
     * Takes the lock.
     *
     * @param directory of the store or journal.
     * @return the lock.
     * @throws StoreException if another writer has it, or if a reader holds it for 30 s. The message identifies the writer.
     * @throws IOException    if the file cannot be written.
     */
    public static StoreLock take(final Path directory) throws IOException {
        final Path real = directory.toRealPath();
        synchronized (HELD) {
            return take(real, real.resolve(NAME));
        }
    }

    private static StoreLock take(final Path real, final Path path) throws IOException {
        if (!HELD.add(real)) {
            throw new StoreException(path, "the directory is open for writing in this process already");
        }
        FileChannel channel = null;
        try {
            channel =
                    StoreFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            final SystemLock lock = lock(channel, path);
            final byte[] owner = owner().getBytes(StandardCharsets.UTF_8);
            // overwrite in place, because a full disk has no space for another block
            StoreFiles.write(channel, ByteBuffer.wrap(owner), 0);
            channel.truncate(owner.length);
            return new StoreLock(real, channel, lock);
        } catch (final IOException | RuntimeException e) {
            HELD.remove(real);
            if (channel != null) {
                channel.close();
            }
            throw e;
        }
    }

    /** Tries several times, because a reader holds a shared lock while it checks for a writer. That reader can stall. */
    private static SystemLock lock(final FileChannel channel, final Path path) throws IOException {
        for (int attempt = 1; ; attempt++) {
            final SystemLock lock = SystemLock.tryTake(channel, false);
            if (lock != null) {
                return lock;
            }
            if (attempt >= ATTEMPT_COUNT) {
                try (SystemLock shared = SystemLock.tryTake(channel, true)) {
                    if (shared == null) {
                        throw new StoreException(path, "the directory is open for writing by " + text(channel));
                    }
                }
            }
            if (attempt == READER_ATTEMPT_COUNT) {
                throw new StoreException(path, "a stopped reader has held this lock for 30 s. Find it: fuser " + path);
            }
            try {
                HELD.wait(ATTEMPT_INTERVAL_MS); // other threads can use other stores meanwhile
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException(path + ": interrupted while waiting for the lock");
            }
        }
    }

    /**
     * Returns whether any process, including this one, has the store open for writing.
     *
     * @param directory of the store or journal.
     * @return true while a writer has the lock, or a writer of this process waits for it.
     * @throws java.nio.file.NoSuchFileException if the store was never opened for writing in this directory.
     * @throws IOException if the file cannot be read.
     */
    public static boolean isHeld(final Path directory) throws IOException {
        return !isFreeAnd(directory, () -> true);
    }

    /** Returns whether no writer has the lock, and a condition is true. No writer can begin while the condition is evaluated. */
    public static boolean isFreeAnd(final Path directory, final BooleanSupplier condition) throws IOException {
        final Path real = directory.toRealPath();
        synchronized (HELD) {
            if (HELD.contains(real)) {
                return false;
            }
            try (FileChannel channel = StoreFiles.open(real.resolve(NAME), StandardOpenOption.READ);
                    SystemLock lock = SystemLock.tryTake(channel, true)) {
                return lock != null && condition.getAsBoolean();
            }
        }
    }

    private static String owner() {
        return "pid %d on %s, started %s".formatted(ProcessHandle.current().pid(), host(), STARTED);
    }

    private static String host() {
        try {
            return HostName.get();
        } catch (final IOException e) {
            return "an unknown host";
        }
    }

    private static String text(final FileChannel channel) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(TEXT_LIMIT);
        StoreFiles.read(channel, bytes, 0);
        return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8).strip();
    }

    /** Releases the lock. */
    @Override
    public void close() {
        synchronized (HELD) {
            if (isClosed) { // another writer of this process can have the directory now
                return;
            }
            isClosed = true;
            try (channel) {
                lock.close();
            } catch (final IOException e) {
                throw new java.io.UncheckedIOException(e);
            } finally {
                HELD.remove(directory);
            }
        }
    }
}
