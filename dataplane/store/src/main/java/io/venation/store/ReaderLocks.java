package io.venation.store;

import io.venation.internal.PrivateFiles;
import io.venation.internal.SystemLock;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;

/**
 * Shows the writer which readers are alive. Each reader holds a lock on one byte of the file {@value #NAME}. The
 * operating system releases the lock when the reader's process ends, also if it runs in another container.
 *
 * <p>A process uses one channel for all stores and readers that it opens in a directory. Without the native library, the
 * process would lose each {@link SystemLock} of the file when it closes a second channel. Any thread.
 */
final class ReaderLocks implements AutoCloseable {
    static final String NAME = "venation.readers";

    /** The open files by their keys. A path is no key, because the directory of an open store can be replaced. */
    private static final Map<Object, ReaderLocks> OPEN = new HashMap<>();

    private final Object key;
    private final FileChannel channel;
    /** By reader. The system does not make the locks of one channel exclude each other. */
    private final Map<Integer, SystemLock> held = new HashMap<>();
    /** Number of {@link #open} calls without a {@link #close}. */
    private int users;

    private ReaderLocks(final Object key, final FileChannel channel) {
        this.key = key;
        this.channel = channel;
    }

    /** Opens the file, and creates it if it does not exist. */
    static ReaderLocks open(final Path directory) throws IOException {
        final Path path = directory.resolve(NAME);
        synchronized (OPEN) {
            try {
                Files.createFile(path, PrivateFiles.modeOfNew(path));
            } catch (final FileAlreadyExistsException _) {
                // use it
            }
            final Object key =
                    Files.readAttributes(path, BasicFileAttributes.class).fileKey();
            ReaderLocks locks = OPEN.get(key);
            if (locks == null) {
                locks = new ReaderLocks(key, StoreFiles.open(path, StandardOpenOption.WRITE));
                OPEN.put(key, locks);
            }
            locks.users++;
            return locks;
        }
    }

    /** Locks the byte of a reader. Returns false if a reader in this or another process has locked it. */
    synchronized boolean tryLock(final int reader) {
        try {
            final SystemLock lock = held.containsKey(reader) ? null : SystemLock.tryTakeByte(channel, reader);
            if (lock != null) {
                held.put(reader, lock);
            }
            return lock != null;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized void unlock(final int reader) {
        try {
            held.remove(reader).close();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        synchronized (OPEN) {
            if (--users == 0) {
                OPEN.remove(key);
                try {
                    channel.close();
                } catch (final IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}
