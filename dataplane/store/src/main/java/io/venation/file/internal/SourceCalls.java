package io.venation.file.internal;

import io.venation.file.FileTreeException;
import io.venation.store.internal.LibC;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Makes the system calls of Linux that read a source. Each takes the descriptor of a directory and the bytes of a name, so
 * no path is converted or looked up. They go through syscall(2), because older C libraries lack statx and getdents64.
 *
 * <p>One thread at a time.
 */
public final class SourceCalls {
    /** The descriptor that accompanies a whole path. */
    public static final int WORKING_DIRECTORY = -100;

    private static final String ARCHITECTURE = System.getProperty("os.arch");
    private static final boolean IS_ARM = ARCHITECTURE.equals("aarch64");
    private static final int OPENAT = IS_ARM ? 56 : 257;
    private static final int FACCESSAT = IS_ARM ? 48 : 269;
    private static final int CLOSE = IS_ARM ? 57 : 3;
    private static final int GETDENTS64 = IS_ARM ? 61 : 217;
    private static final int READLINKAT = IS_ARM ? 78 : 267;
    private static final int STATX = IS_ARM ? 291 : 332;

    private static final int AT_SYMLINK_NOFOLLOW = 0x100;
    private static final int AT_NO_AUTOMOUNT = 0x800;
    private static final int AT_EMPTY_PATH = 0x1000;
    private static final int STATX_BASIC_STATS = 0x7ff;
    private static final int STATX_MNT_ID = 0x1000;
    private static final int R_OK = 4;
    private static final int ENOENT = 2;
    private static final int EINTR = 4;
    private static final int EACCES = 13;

    // struct statx
    private static final int LINK_COUNT_OFFSET = 16;
    private static final int UID_OFFSET = 20;
    private static final int GID_OFFSET = 24;
    private static final int MODE_OFFSET = 28;
    private static final int INODE_OFFSET = 32;
    private static final int SIZE_OFFSET = 40;
    private static final int CHANGED_OFFSET = 96;
    private static final int MODIFIED_OFFSET = 112;
    private static final int MAJOR_OFFSET = 136;
    private static final int MINOR_OFFSET = 140;
    private static final int MOUNT_ID_OFFSET = 144;
    private static final int S_IFMT = 0170000;
    private static final int S_IFDIR = 0040000;
    private static final int S_IFREG = 0100000;
    private static final int S_IFLNK = 0120000;

    // struct linux_dirent64
    private static final int RECORD_LENGTH_OFFSET = 16;
    private static final int NAME_OFFSET = 19;

    private static final byte[] NO_NAME = {};

    private final MemorySegment errno = LibC.state(Arena.ofAuto());
    private final ByteBuffer input = ByteBuffer.allocateDirect(RawPath.LENGTH_LIMIT + 1);
    private final ByteBuffer output = ByteBuffer.allocateDirect(32 * 1024).order(ByteOrder.nativeOrder());
    private final long inputAddress = MemorySegment.ofBuffer(input).address();
    private final long outputAddress = MemorySegment.ofBuffer(output).address();
    private final Supplier<Path> path;

    /** Allocates the buffers. After a failure, {@code path} names the entry for the exception. */
    public SourceCalls(final Supplier<Path> path) {
        if (!System.getProperty("os.name").equals("Linux") || !(IS_ARM || ARCHITECTURE.equals("amd64"))) {
            throw new FileTreeException("Venation reads files only on Linux for x86-64 or aarch64");
        }
        this.path = path;
    }

    /** Returns a path that leads to an open file or directory. */
    public static String place(final int descriptor) {
        return "/proc/self/fd/" + descriptor;
    }

    public EntryState state(final int descriptor) throws IOException {
        return state(descriptor, NO_NAME, false);
    }

    public EntryState state(final int directory, final byte[] name, final boolean followsLink) throws IOException {
        final int flags = AT_EMPTY_PATH | AT_NO_AUTOMOUNT | (followsLink ? 0 : AT_SYMLINK_NOFOLLOW);
        call(STATX, directory, terminated(name), flags, STATX_BASIC_STATS, outputAddress);
        final int mode = output.getChar(MODE_OFFSET);
        final EntryState.Type type = switch (mode & S_IFMT) {
            case S_IFREG -> EntryState.Type.FILE;
            case S_IFDIR -> EntryState.Type.DIRECTORY;
            case S_IFLNK -> EntryState.Type.LINK;
            default -> EntryState.Type.SPECIAL;
        };
        return new EntryState(
                type,
                output.getLong(SIZE_OFFSET),
                mode & ~S_IFMT,
                time(MODIFIED_OFFSET),
                time(CHANGED_OFFSET),
                ((long) output.getInt(MAJOR_OFFSET) << Integer.SIZE)
                        | Integer.toUnsignedLong(output.getInt(MINOR_OFFSET)),
                output.getLong(INODE_OFFSET),
                output.getInt(LINK_COUNT_OFFSET),
                output.getInt(UID_OFFSET),
                output.getInt(GID_OFFSET));
    }

    /** Returns the number of the mount of an entry, or 0 before Linux 5.8. A bind mount has its own number, but not its own device. */
    public long mountId(final int directory, final byte[] name) throws IOException {
        call(
                STATX,
                directory,
                terminated(name),
                AT_EMPTY_PATH | AT_NO_AUTOMOUNT | AT_SYMLINK_NOFOLLOW,
                STATX_MNT_ID,
                outputAddress);
        return (output.getInt(0) & STATX_MNT_ID) == 0 ? 0 : output.getLong(MOUNT_ID_OFFSET);
    }

    private Instant time(final int offset) {
        return Instant.ofEpochSecond(
                Math.clamp(output.getLong(offset), Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()),
                output.getInt(offset + Long.BYTES));
    }

    /** Returns a descriptor for {@link #names}. */
    public int openDirectory(final int directory, final byte[] name, final boolean followsLink) throws IOException {
        return open(directory, name, followsLink, LibC.O_DIRECTORY);
    }

    /** Returns a descriptor that only refers to an entry. It needs no permission, and does not wait for the writer of a FIFO. */
    public int refer(final int directory, final byte[] name, final boolean followsLink) throws IOException {
        return open(directory, name, followsLink, LibC.O_PATH);
    }

    private int open(final int directory, final byte[] name, final boolean followsLink, final int flags)
            throws IOException {
        return call(
                OPENAT,
                directory,
                terminated(name),
                flags | LibC.O_CLOEXEC | (followsLink ? 0 : LibC.O_NOFOLLOW),
                0,
                0);
    }

    /** Returns the names in a directory, in byte order. If the directory changes meanwhile, a name can be there twice. */
    public List<byte[]> names(final int directory) throws IOException {
        final List<byte[]> names = new ArrayList<>();
        int length;
        while ((length = call(GETDENTS64, directory, outputAddress, output.capacity(), 0, 0)) > 0) {
            final byte[] records = copyOutput(length);
            for (int offset = 0; offset < length; offset += output.getChar(offset + RECORD_LENGTH_OFFSET)) {
                final int start = offset + NAME_OFFSET;
                int end = start;
                while (records[end] != 0) {
                    end++;
                }
                if (end - start > 2 || records[start] != '.' || records[end - 1] != '.') {
                    names.add(Arrays.copyOfRange(records, start, end));
                }
            }
        }
        names.sort(Arrays::compareUnsigned);
        return names;
    }

    public byte[] linkText(final int directory, final byte[] name) throws IOException {
        return copyOutput(call(READLINKAT, directory, terminated(name), outputAddress, output.capacity(), 0));
    }

    public void requireReadable(final int directory, final byte[] name) throws IOException {
        call(FACCESSAT, directory, terminated(name), R_OK, 0, 0);
    }

    public void close(final int descriptor) {
        LibC.call(errno, "syscall", new long[] {CLOSE, descriptor, 0, 0, 0, 0});
    }

    private byte[] copyOutput(final int length) {
        final byte[] bytes = new byte[length];
        output.get(0, bytes);
        return bytes;
    }

    private long terminated(final byte[] name) throws IOException {
        if (name.length >= input.capacity()) {
            throw new FileSystemException(path.get().toString(), null, "File name too long");
        }
        input.put(0, name).put(name.length, (byte) 0);
        return inputAddress;
    }

    private int call(final long number, final long a, final long b, final long c, final long d, final long e)
            throws IOException {
        while (true) {
            final int result = LibC.call(errno, "syscall", new long[] {number, a, b, c, d, e});
            if (result >= 0) {
                return result;
            }
            switch (-result) {
                case EINTR -> {}
                case ENOENT -> throw new NoSuchFileException(path.get().toString());
                case EACCES -> throw new AccessDeniedException(path.get().toString());
                default -> throw new FileSystemException(path.get().toString(), null, LibC.text(-result));
            }
        }
    }
}
