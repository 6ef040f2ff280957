package io.venation.link.internal.sim.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** An open file or directory. */
final class DiskChannel extends FileChannel {
    final Mount mount;
    private final SimulatedDisk disk;
    private final Node node;
    private final boolean isReadable;
    private final boolean isWritable;
    private long position;

    DiskChannel(final Mount mount, final Node node, final boolean isReadable, final boolean isWritable) {
        this.mount = mount;
        this.disk = mount.disk;
        this.node = node;
        this.isReadable = isReadable;
        this.isWritable = isWritable;
    }

    private void requireOpen() throws IOException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
        mount.requireAlive();
    }

    private RegularFile file(final boolean reads, final boolean writes, final long offset) throws IOException {
        requireOpen();
        if (offset < 0) {
            throw new IllegalArgumentException("offset=" + offset + ": must not be negative");
        }
        if (reads && !isReadable) {
            throw new NonReadableChannelException();
        }
        if (writes && !isWritable) {
            throw new NonWritableChannelException();
        }
        if (node instanceof final RegularFile file) {
            return file;
        }
        throw new IOException("Is a directory");
    }

    @Override
    public int read(final ByteBuffer target, final long offset) throws IOException {
        final RegularFile file = file(true, false, offset);
        final int count = Math.clamp(file.length() - offset, 0, target.remaining());
        if (count == 0) {
            return target.hasRemaining() ? -1 : 0;
        }
        file.read(offset, MemorySegment.ofBuffer(target).asSlice(0, count));
        target.position(target.position() + count);
        return count;
    }

    @Override
    public int read(final ByteBuffer target) throws IOException {
        final int count = read(target, position);
        position += Math.max(0, count);
        return count;
    }

    @Override
    public long read(final ByteBuffer[] targets, final int first, final int count) throws IOException {
        final long start = position;
        for (int i = 0; i < count; i++) {
            if (read(targets[first + i]) < 0) {
                return position == start ? -1 : position - start;
            }
        }
        return position - start;
    }

    @Override
    public int write(final ByteBuffer source, final long offset) throws IOException {
        final RegularFile file = file(false, true, offset);
        final int wanted = source.remaining();
        final int possible = disk.isDead ? 0 : disk.isFull ? (int) file.allocated(offset, wanted) : wanted;
        final int count = mount.isKillNext() ? disk.random.nextInt(possible + 1) : possible;
        file.write(offset, MemorySegment.ofBuffer(source).asSlice(0, count));
        file.modifiedMs = count > 0 ? disk.clock.time() : file.modifiedMs;
        source.position(source.position() + count);
        mount.countOperation();
        if (count < wanted) {
            throw new IOException(SimulatedDisk.NO_SPACE);
        }
        return count;
    }

    @Override
    public int write(final ByteBuffer source) throws IOException {
        final int start = source.position();
        try {
            return write(source, position);
        } finally {
            position += source.position() - start;
        }
    }

    @Override
    public long write(final ByteBuffer[] sources, final int first, final int count) throws IOException {
        long total = 0;
        for (int i = 0; i < count; i++) {
            total += write(sources[first + i]);
        }
        return total;
    }

    @Override
    public long position() throws IOException {
        requireOpen();
        return position;
    }

    @Override
    public FileChannel position(final long offset) throws IOException {
        file(false, false, offset);
        position = offset;
        return this;
    }

    @Override
    public long size() throws IOException {
        requireOpen();
        return DiskAttributes.sizeOf(node);
    }

    @Override
    public FileChannel truncate(final long length) throws IOException {
        final RegularFile file = file(false, true, length);
        mount.countOperation();
        if (length < file.length()) {
            file.resize(length);
            file.modifiedMs = disk.clock.time();
        }
        position = Math.min(position, length);
        return this;
    }

    @Override
    public void force(final boolean metadata) throws IOException {
        requireOpen();
        mount.countOperation();
        if (disk.failingForces > 0 && node instanceof final RegularFile file) {
            disk.failingForces--;
            file.failForce();
            throw new IOException("Input/output error");
        }
        node.force();
    }

    @Override
    public MemorySegment map(final MapMode mode, final long offset, final long length, final Arena arena)
            throws IOException {
        final boolean writes = mode.equals(MapMode.READ_WRITE);
        final RegularFile file = file(true, writes, offset);
        if (offset != 0 || (!writes && !mode.equals(MapMode.READ_ONLY))) {
            throw new UnsupportedOperationException("mode=" + mode + ", offset=" + offset);
        }
        if (length > file.length()) {
            if (!isWritable) {
                throw new IOException("Channel not open for writing - cannot extend file to required size");
            }
            file.resize(length);
        }
        disk.beforeMapping.accept(DiskAttributes.of(file).fileKey());
        final MemorySegment memory = disk.map(file, length).view(mount, length, arena);
        return writes ? memory : memory.asReadOnly();
    }

    @Override
    public FileLock tryLock(final long offset, final long length, final boolean isShared) throws IOException {
        final RegularFile file = file(isShared, !isShared, offset);
        final DiskLock lock =
                new DiskLock(this, file, offset, length == 0 ? Long.MAX_VALUE - offset : length, isShared);
        return lock.take() ? lock : null;
    }

    @Override
    public FileLock lock(final long offset, final long length, final boolean isShared) throws IOException {
        final FileLock lock = tryLock(offset, length, isShared);
        if (lock == null) {
            throw new IllegalStateException("another mount has the lock, so the only thread would block");
        }
        return lock;
    }

    /** Releases all locks of the mount on the file, also those of other channels (POSIX). */
    @Override
    protected void implCloseChannel() {
        if (node instanceof final RegularFile file) {
            file.locks.removeIf(lock -> lock.mount == mount);
        }
    }

    @Override
    public MappedByteBuffer map(final MapMode mode, final long offset, final long length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(final long offset, final long count, final WritableByteChannel target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(final ReadableByteChannel source, final long offset, final long count) {
        throw new UnsupportedOperationException();
    }
}
