package io.venation.store.internal;

import io.venation.internal.FileChannels;
import io.venation.internal.PrivateFiles;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Set;

/**
 * Opens, reads, writes and replaces the files of stores and journals. All forces to disk go through this class. Any
 * thread.
 */
public class StoreFiles {
    /** The real implementation. */
    public static final StoreFiles PLAIN = new StoreFiles();

    /** The end of the names of incomplete files. */
    public static final String TEMPORARY = ".new";

    /** Linux maps so many bytes as one page if they were written at once. */
    public static final int HUGE_PAGE_LENGTH = 1 << 21;

    private static final int PAGE_LENGTH = 1 << 12;
    private static final ByteBuffer ZEROES = ByteBuffer.allocateDirect(HUGE_PAGE_LENGTH);

    /** Creates an implementation that forces files to disk. */
    protected StoreFiles() {}

    /**
     * Opens a file so that an interrupt of a thread that uses it does not close it for all other threads.
     * A new file gets no more permissions than the lock file of its directory, and the same owner if root creates it.
     *
     * @param path    the file.
     * @param options as for {@link FileChannel#open}.
     * @return the open file.
     * @throws IOException if it cannot be opened.
     */
    public static FileChannel open(final Path path, final OpenOption... options) throws IOException {
        final Set<OpenOption> all = Set.copyOf(Arrays.asList(options));
        if (!all.contains(StandardOpenOption.CREATE) && !all.contains(StandardOpenOption.CREATE_NEW)) {
            return FileChannels.uninterruptible(FileChannel.open(path, all));
        }
        final FileChannel channel = FileChannel.open(path, all, PrivateFiles.modeOfNew(path));
        PrivateFiles.keepOwner(path, path.resolveSibling(StoreLock.NAME));
        return FileChannels.uninterruptible(channel);
    }

    /**
     * Opens an existing file as {@link #open(Path, OpenOption...)} does.
     *
     * @param path       the file.
     * @param isWritable true to read and write, false only to read.
     * @return the open file.
     * @throws IOException if it cannot be opened.
     */
    public static FileChannel openExisting(final Path path, final boolean isWritable) throws IOException {
        return isWritable
                ? open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)
                : open(path, StandardOpenOption.READ);
    }

    /** Returns the name of a file until it is complete. {@code StoreRecovery} deletes such files. */
    public static Path temporary(final Path path) {
        return path.resolveSibling(path.getFileName() + TEMPORARY);
    }

    /**
     * Forces the contents and the length of a file to disk. Tests override this method to simulate errors and losses of
     * power.
     *
     * @param path    name of the file.
     * @param channel the open file.
     * @throws IOException if the disk fails.
     */
    public void force(final Path path, final FileChannel channel) throws IOException {
        channel.force(false);
    }

    /**
     * Replaces a file as a whole. The new file has a temporary name until it is on disk. If that fails, it is deleted.
     *
     * @param path  the file, which need not exist.
     * @param bytes new contents, from position to limit.
     * @throws IOException if the disk is full or fails. The old file is then unchanged.
     */
    public void replace(final Path path, final ByteBuffer bytes) throws IOException {
        final Path temporary = temporary(path);
        if (Files.isSymbolicLink(temporary)) {
            Files.delete(temporary);
        }
        try (FileChannel channel = open(
                temporary,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS)) {
            write(channel, bytes, 0);
            force(temporary, channel);
        } catch (final IOException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
        forceDirectory(path.getParent());
    }

    /**
     * Forces the names in a directory to disk.
     *
     * @param directory the directory.
     * @throws IOException if the disk fails.
     */
    public void forceDirectory(final Path directory) throws IOException {
        FileChannels.forceDirectory(directory);
    }

    /**
     * Writes all bytes of a buffer.
     *
     * @param channel the open file.
     * @param bytes   from position to limit.
     * @param offset  in the file, in bytes.
     * @throws IOException if the disk is full or fails. Some of the bytes may have been written then.
     */
    public static void write(final FileChannel channel, final ByteBuffer bytes, final long offset) throws IOException {
        FileChannels.write(channel, bytes, offset);
    }

    /**
     * Writes zeroes, so that the file system allocates space before the range is mapped. It writes single pages: the system can
     * keep the bytes of one write together, and a force then writes all of them after a change of one byte in the mapping.
     *
     * @param channel the open file.
     * @param offset  in the file, in bytes.
     * @param length  bytes, ≥ 0.
     * @throws IOException if the disk is full or fails.
     */
    public static void writeZeroes(final FileChannel channel, final long offset, final long length) throws IOException {
        writeZeroes(channel, offset, length, PAGE_LENGTH);
    }

    /** Does the same in units of {@link #HUGE_PAGE_LENGTH}, for tables that are read in random order. */
    public static void writeHugeZeroes(final FileChannel channel, final long offset, final long length)
            throws IOException {
        writeZeroes(channel, offset, length, HUGE_PAGE_LENGTH);
    }

    private static void writeZeroes(final FileChannel channel, final long offset, final long length, final int unit)
            throws IOException {
        final ByteBuffer zeroes = ZEROES.duplicate();
        for (long at = offset, end = offset + length, next; at < end; at = next) {
            next = Math.min(end, (at / unit + 1) * unit);
            write(channel, zeroes.clear().limit((int) (next - at)), at);
        }
    }

    /**
     * Reads until the buffer is full or the file ends.
     *
     * @param channel the open file.
     * @param bytes   receives the bytes from its position.
     * @param offset  in the file, in bytes.
     * @return the number of bytes.
     * @throws IOException if the disk fails.
     */
    public static int read(final FileChannel channel, final ByteBuffer bytes, final long offset) throws IOException {
        final int from = bytes.position();
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, offset + bytes.position() - from) < 0) {
                break;
            }
        }
        return bytes.position() - from;
    }

    /** Reads bytes and writes them again, so that the next force includes them. */
    public static void rewrite(final FileChannel channel, final long offset, final long length) throws IOException {
        final ByteBuffer part = ByteBuffer.allocate(Math.clamp(length, 0, HUGE_PAGE_LENGTH));
        for (long done = 0; done < length; done += part.capacity()) {
            read(channel, part.clear().limit((int) Math.min(part.capacity(), length - done)), offset + done);
            write(channel, part.flip(), offset + done);
        }
    }

    /** Returns the identity of a file, for {@link #requireInPlace}. */
    public static Object fileKey(final Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    /** Throws if the directory of a file was deleted or replaced. Open files would still accept writes. A null key always passes. */
    public static void requireInPlace(final Path file, final Object fileKey) throws IOException {
        try {
            if (fileKey == null || fileKey.equals(fileKey(file))) {
                return;
            }
        } catch (final NoSuchFileException _) {
            // deleted
        }
        throw new StoreException(
                file.getParent(), "was deleted or replaced while this process used it. Start the command again");
    }
}
