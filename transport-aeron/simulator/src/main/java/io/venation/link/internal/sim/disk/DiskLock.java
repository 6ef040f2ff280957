package io.venation.link.internal.sim.disk;

import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;

/** A lock of a mount on a range of a file. */
final class DiskLock extends FileLock {
    final Mount mount;
    private final RegularFile file;

    DiskLock(
            final DiskChannel channel,
            final RegularFile file,
            final long offset,
            final long length,
            final boolean isShared) {
        super(channel, offset, length, isShared);
        this.mount = channel.mount;
        this.file = file;
    }

    /** Returns false if another mount has a conflicting lock. */
    boolean take() {
        boolean isFree = true;
        for (final DiskLock other : file.locks) {
            if (other.overlaps(position(), size())) {
                if (other.mount == mount) {
                    throw new OverlappingFileLockException();
                }
                isFree &= isShared() && other.isShared();
            }
        }
        return isFree && file.locks.add(this);
    }

    @Override
    public boolean isValid() {
        return file.locks.contains(this);
    }

    @Override
    public void release() {
        file.locks.remove(this);
    }
}
