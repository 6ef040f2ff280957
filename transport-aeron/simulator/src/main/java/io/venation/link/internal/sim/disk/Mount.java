package io.venation.link.internal.sim.disk;

import java.io.IOException;
import java.nio.file.Path;

/** The view that one simulated process has of a {@link SimulatedDisk}. One thread: that of the disk. */
public final class Mount {
    final SimulatedDisk disk;
    private final DiskFileSystem system;
    private int operationsLeft;
    private boolean isKilled;

    Mount(final SimulatedDisk disk) {
        this.disk = disk;
        system = new DiskFileSystem(this);
    }

    /** Returns a path. It equals no path of another mount. */
    public Path path(final String absolute) {
        return system.getPath(absolute);
    }

    /**
     * Kills the process and releases its locks. All later operations throw an {@link IOException}, except closing. Its
     * mappings remain valid memory. Close its objects, and call {@link #bury()} before another mount runs.
     */
    public void kill() {
        if (!isKilled) {
            isKilled = true;
            disk.forEachFile(file -> {
                file.locks.removeIf(lock -> lock.mount == this);
                file.freeze(this);
            });
        }
    }

    /** Undoes all writes to the mappings of this mount since it was killed. A loss of power makes this unnecessary. */
    public void bury() {
        disk.forEachFile(file -> file.thaw(this));
    }

    /**
     * Lets a later write, force, truncation, rename, deletion or creation kill the process and throw. A write can take
     * effect in part, and the others have no effect.
     *
     * @param operations 1 for the next operation, or 0 to cancel. Each buffer of a gathering write counts.
     */
    public void killAfter(final int operations) {
        operationsLeft = operations;
    }

    public boolean isKilled() {
        return isKilled;
    }

    boolean isKillNext() {
        return operationsLeft == 1;
    }

    void countOperation() throws IOException {
        disk.operationCount++;
        if (operationsLeft > 0 && --operationsLeft == 0) {
            kill();
        }
        requireAlive();
        if (disk.isDead) {
            throw new IOException("Read-only file system");
        }
    }

    void requireAlive() throws IOException {
        if (isKilled) {
            throw new IOException("the process was killed");
        }
    }
}
