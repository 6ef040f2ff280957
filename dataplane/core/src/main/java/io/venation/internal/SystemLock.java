package io.venation.internal;

import io.venation.nativehash.internal.Descriptors;
import io.venation.nativehash.internal.NativeLibrary;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;

/**
 * Locks a file, or one of its bytes, against other processes and other channels. The lock belongs to its channel, so it holds whatever else the process
 * opens and closes. It also excludes the POSIX locks of earlier releases.
 *
 * <p>Without the native library, or on a file system without such locks, it is a POSIX lock itself. The process then loses it when it
 * closes any channel of the file.
 *
 * <p>Close the lock before its channel. Otherwise a child process that is just starting can keep it for a moment.
 */
public final class SystemLock implements AutoCloseable {
    /** The length of a lock without an end, for the system and for the JDK. */
    private static final long ENDLESS = 0;

    private final FileChannel channel;
    private final long offset;
    private final long length;

    /** Null unless it is a POSIX lock. */
    private FileLock posix;

    private SystemLock(final FileChannel channel, final long offset, final long length) {
        this.channel = channel;
        this.offset = offset;
        this.length = length;
    }

    /** Waits for an exclusive lock. */
    public static SystemLock take(final FileChannel channel) throws IOException {
        final SystemLock lock = new SystemLock(channel, 0, ENDLESS);
        if (lock.set(Descriptors.EXCLUSIVE, true) <= 0) {
            lock.posix = channel.lock();
        }
        return lock;
    }

    /** Returns null if another holder prevents the lock. */
    public static SystemLock tryTake(final FileChannel channel, final boolean isShared) throws IOException {
        return new SystemLock(channel, 0, ENDLESS).tryTake(isShared);
    }

    /** Does the same for an exclusive lock of one byte. Locks of the same channel need not exclude each other. */
    public static SystemLock tryTakeByte(final FileChannel channel, final long offset) throws IOException {
        return new SystemLock(channel, offset, 1).tryTake(false);
    }

    private SystemLock tryTake(final boolean isShared) throws IOException {
        final int result = set(isShared ? Descriptors.SHARED : Descriptors.EXCLUSIVE, false);
        if (result >= 0) {
            return result == 0 ? null : this;
        }
        try {
            posix = channel.tryLock(offset, length, isShared);
            return posix == null ? null : this;
        } catch (final OverlappingFileLockException _) { // another class loader has it
            return null;
        }
    }

    private int set(final int kind, final boolean waits) {
        final int descriptor = FileChannels.descriptor(channel);
        return descriptor >= 0 && NativeLibrary.isAvailable()
                ? Descriptors.lock(descriptor, kind, waits, offset, length)
                : -1;
    }

    @Override
    public void close() throws IOException {
        if (posix == null) {
            set(Descriptors.UNLOCKED, false);
        } else if (posix.isValid()) {
            posix.release();
        }
    }
}
