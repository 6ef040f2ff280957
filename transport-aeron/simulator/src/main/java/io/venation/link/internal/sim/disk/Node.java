package io.venation.link.internal.sim.disk;

import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.random.RandomGenerator;

/** An inode: a regular file or a directory. */
abstract sealed class Node permits Directory, RegularFile {
    final long number;
    Set<PosixFilePermission> permissions;
    long modifiedMs;

    /** Keeps the keys of all runs from colliding in the tables of the process. */
    int diskHash;

    Node(final long number) {
        this.number = number;
    }

    /** Makes the changes durable. */
    abstract void force();

    /** Makes a random choice of the changes durable. */
    abstract void forcePart(RandomGenerator random);

    /** Discards all changes that are not durable. */
    abstract void revert();
}
