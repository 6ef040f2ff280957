package io.venation.nativehash.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates a temporary directory that is deleted even if its process is killed.
 *
 * <p>The directory is for files that no other process needs. It may be in a place to which other users write, such as
 * {@code /tmp} or {@code /dev/shm}. Only this user can read it. {@link #close()} deletes it. If the process is killed
 * first, the next process that creates a directory in the same place deletes it.
 *
 * <p>The process holds a lock on the file {@value #LOCK_NAME} in the directory. The operating system releases the lock
 * when the process ends, even if the process runs in another container, where its process id says nothing.
 *
 * <p>Symbolic links are never followed. No other user can replace the directory between the check and the deletion: it
 * belongs to this user, has mode 0700, and its parent has the sticky bit, as {@code /dev/shm} and {@code /tmp} do. Any
 * thread.
 */
public final class ProcessDirectory implements AutoCloseable {
    /** {@link #delete} removes this file last, because its name sorts first. */
    private static final String LOCK_NAME = ".alive";

    private static final Pattern NAME = Pattern.compile("venation-\\d{1,10}-\\d{13}-\\d+");
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    /** Reads the facts about this process when the first directory is created. */
    private static final class Own {
        /**
         * Prefix of the names of this process's directories. The clean-up skips them. It would open and close their
         * lock files, and POSIX releases all locks of a process on a file when the process closes any descriptor of
         * that file.
         */
        static final String PREFIX = prefix(ProcessHandle.current());

        private static String prefix(final ProcessHandle self) {
            final long startMs =
                    self.info().startInstant().orElse(Instant.EPOCH).toEpochMilli();
            return String.format(Locale.ROOT, "venation-%d-%013d-", self.pid(), startMs);
        }
    }

    private final Path path;
    private final FileChannel lock;

    private ProcessDirectory(final Path path, final FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Creates a directory. Also deletes the directories that ended processes of this user left in the same place.
     *
     * @param place an existing directory.
     * @return a new directory in {@code place}.
     * @throws IOException if the directory cannot be created.
     */
    public static ProcessDirectory create(final Path place) throws IOException {
        while (true) {
            // without the random generator of Files.createTempDirectory, which takes 15 ms to start
            final Path path = place.resolve(Own.PREFIX + System.nanoTime());
            try {
                Files.createDirectory(path, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
            } catch (final FileAlreadyExistsException e) {
                continue;
            }
            try {
                final FileChannel lock = lock(path.resolve(LOCK_NAME));
                if (lock != null) {
                    deleteDead(place, Files.getOwner(path));
                    return new ProcessDirectory(path, lock);
                }
            } catch (final IOException e) {
                delete(path);
                throw e;
            }
        }
    }

    /**
     * Deletes the directories that dead processes of this user left.
     *
     * @param place their parent directory, which need not exist.
     */
    public static void deleteDead(final Path place) {
        final String[] found = place.toFile().list((directory, name) -> name.startsWith("venation-"));
        if (found == null || found.length == 0) {
            return;
        }
        try {
            create(place).close();
        } catch (final IOException e) {
            // this user can change nothing there
        }
    }

    /**
     * Lists the directories of processes that this one cannot see. Such a process is dead, or runs in another container.
     *
     * @param place their parent directory, which need not exist.
     * @return directories of any user.
     */
    public static List<Path> withoutProcess(final Path place) {
        final String[] names = place.toFile().list();
        return Stream.of(names == null ? new String[0] : names)
                .filter(name -> NAME.matcher(name).matches())
                .filter(name ->
                        ProcessHandle.of(Long.parseLong(name.split("-")[1])).isEmpty())
                .sorted()
                .map(place::resolve)
                .toList();
    }

    /**
     * Creates and locks the lock file. Returns null if another process has deleted the directory before it was locked.
     */
    private static FileChannel lock(final Path file) throws IOException {
        try {
            final FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            if (channel.tryLock() != null && Files.exists(file)) {
                return channel;
            }
            channel.close();
        } catch (final NoSuchFileException e) {
            // another process has deleted the directory
        }
        return null;
    }

    /** One thread at a time: the JVM throws an exception if two of its threads lock the same file. */
    private static synchronized void deleteDead(final Path place, final UserPrincipal user) {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(place, ProcessDirectory::isForeign)) {
            for (final Path entry : entries) {
                try {
                    deleteIfDead(entry, user);
                } catch (final IOException e) {
                    // another process is deleting it, or it only has a similar name
                }
            }
        } catch (final IOException | DirectoryIteratorException e) {
            // the next process tries again
        }
    }

    private static boolean isForeign(final Path path) {
        final String name = path.getFileName().toString();
        return NAME.matcher(name).matches() && !name.startsWith(Own.PREFIX);
    }

    private static void deleteIfDead(final Path directory, final UserPrincipal user) throws IOException {
        final PosixFileAttributes attributes =
                Files.readAttributes(directory, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (!attributes.isDirectory()
                || !attributes.owner().equals(user)
                || !attributes.permissions().equals(OWNER_ONLY)) {
            return;
        }
        try (FileChannel channel =
                FileChannel.open(directory.resolve(LOCK_NAME), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (channel.tryLock() != null) {
                delete(directory);
            }
        } catch (final NoSuchFileException e) {
            // its process ended before it created the lock file; a directory that is not empty is in use and stays
            Files.delete(directory);
        }
    }

    private static void delete(final Path directory) {
        try (Stream<Path> entries = Files.walk(directory)) {
            for (final Path entry : entries.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(entry);
            }
        } catch (final IOException | UncheckedIOException e) {
            // the lock file is deleted last, so the next process finds the directory and deletes the rest
        }
    }

    /**
     * Returns the path of the directory.
     *
     * @return the directory.
     */
    public Path path() {
        return path;
    }

    /** Deletes the directory and everything in it. */
    @Override
    public void close() {
        delete(path);
        try {
            lock.close();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
