package io.venation.link.internal.sim.disk;

import java.lang.foreign.MemorySegment;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.agrona.concurrent.EpochClock;

/**
 * A disk in memory, with its page cache. Processes use it through a {@link Mount}. One thread.
 *
 * <p>The methods with absolute paths as strings act from outside. They change the cached and the durable state at once, also
 * for open channels and mappings. They throw an {@link IllegalArgumentException} if a required file is missing.
 */
public final class SimulatedDisk implements AutoCloseable {
    static final String NO_SPACE = "No space left on device";

    private static final Set<PosixFilePermission> FILE_MODE = Set.copyOf(PosixFilePermissions.fromString("rw-r--r--"));
    private static final Set<PosixFilePermission> DIRECTORY_MODE =
            Set.copyOf(PosixFilePermissions.fromString("rwxr-xr-x"));

    final RandomGenerator random;
    final EpochClock clock;
    final Directory root = new Directory(0);
    boolean isFull;
    boolean isDead;
    int failingForces;

    /** All nodes in the order of their creation. A loss of power can bring a deleted one back. */
    private final List<Node> nodes = new ArrayList<>();

    private final List<Mount> mounts = new ArrayList<>();
    private final List<Mapping> mappings = new ArrayList<>();
    /** The audit reads the same few files after each step. */
    private final Map<String, List<String>> namesByPath = new HashMap<>();

    private long changeCount;

    long operationCount;
    Consumer<String> beforeDeletion = _ -> {};
    Consumer<Object> beforeMapping = _ -> {};

    /**
     * Creates a disk with an empty root directory.
     *
     * @param random makes all choices.
     * @param clock  gives the modification times.
     */
    public SimulatedDisk(final RandomGenerator random, final EpochClock clock) {
        this.random = random;
        this.clock = clock;
        root.permissions = DIRECTORY_MODE;

        nodes.add(root);
    }

    /** Gives the keys of later files a hash that differs from those on other disks. */
    public void hashKeysWith(final int diskHash) {
        root.diskHash = diskHash;
    }

    /** Returns the view of a new process. */
    public Mount mount() {
        mounts.add(new Mount(this));
        return mounts.getLast();
    }

    /**
     * Kills all mounts, and loses a random choice of the changes that are not durable. Each sector of 512 bytes is then old
     * or new. A file has its old length, its new length, or one between them. A directory keeps a prefix of its changes.
     */
    public void losePower() {
        mounts.forEach(Mount::kill);
        mounts.clear();
        isDead = false;
        nodes.forEach(node -> node.forcePart(random));
        nodes.forEach(Node::revert);
    }

    /** Makes all changes durable, except the pages that a failed force has dropped. */
    public void writeBack() {
        nodes.forEach(Node::force);
    }

    /** Lets each change of a file or a directory fail until the next loss of power, as after an error of a file system. Mappings still work. */
    public void die() {
        isDead = true;
    }

    /** Sets whether new pages of 4 KiB and new directories fail for lack of space. */
    public void full(final boolean isFull) {
        this.isFull = isFull;
    }

    /**
     * Lets the next forces of regular files fail. As on Linux, the dirty pages stay readable, but no later force makes them
     * durable unless they are written again. The pages of a file that was ever mapped stay dirty.
     *
     * @param count replaces the previous count.
     */
    public void failForces(final int count) {
        failingForces = count;
    }

    public boolean failsForces() {
        return failingForces > 0;
    }

    /** Returns the sorted absolute paths of all regular files below a directory, which can be missing. */
    public List<String> files(final String directory) {
        final List<String> names = names(directory);
        final List<String> files = new ArrayList<>();
        addFiles(find(names), names.isEmpty() ? "" : "/" + String.join("/", names), files);
        Collections.sort(files);
        return files;
    }

    private static void addFiles(final Node node, final String path, final List<String> files) {
        if (node instanceof final Directory directory) {
            directory.entries.forEach((name, child) -> addFiles(child, path + "/" + name, files));
        } else if (node != null) {
            files.add(path);
        }
    }

    /** Sets an action that gets the path of a file before a process deletes it. */
    public void beforeDeletion(final Consumer<String> action) {
        beforeDeletion = action;
    }

    /** Sets the action that gets the key of each file that a process maps. */
    public void beforeMapping(final Consumer<Object> action) {
        beforeMapping = action;
    }

    /** Returns a number that rises with each write, force, truncation, rename, deletion or creation of a process. */
    public long operationCount() {
        return operationCount;
    }

    public boolean exists(final String path) {
        return find(names(path)) != null;
    }

    public long length(final String file) {
        return file(file).length();
    }

    /** Returns a value that changes whenever {@link #readDurable} can return other bytes. It is null if that method returns null. */
    public Object durableVersion(final String file) {
        return durableNode(file) instanceof RegularFile regular ? List.of(regular.number, regular.version) : null;
    }

    /** Returns the content that a process would read. */
    public byte[] read(final String file) {
        final byte[] bytes = new byte[Math.toIntExact(length(file))];
        file(file).read(0, MemorySegment.ofArray(bytes));
        return bytes;
    }

    /**
     * Returns the durable content, without a part that was cut off since. If a range was overwritten or the file was
     * replaced since, the result has the old bytes, although a loss of power can keep the new ones.
     *
     * @return null if a loss of power can remove the name.
     */
    public byte[] readDurable(final String file) {
        return durableNode(file) instanceof RegularFile regular ? regular.readDurable() : null;
    }

    private Node durableNode(final String file) {
        Node node = root;
        for (final String name : names(file)) {
            node = node instanceof final Directory directory ? directory.certain(name) : null;
        }
        return node;
    }

    public void overwrite(final String file, final long offset, final byte[] bytes) {
        file(file).damage(offset, MemorySegment.ofArray(bytes));
    }

    /** Sets the length of a file. A mapping then reads zeroes after the end. */
    public void truncate(final String file, final long length) {
        file(file).damageLength(length);
    }

    /** Deletes a file or a file tree if it exists, and forces its directory. Open channels keep their files. */
    public void delete(final String fileOrTree) {
        final List<String> names = names(fileOrTree);
        final Node node = find(names);
        if (node == root) {
            List.copyOf(root.entries.keySet()).forEach(this::delete);
        } else if (node != null) {
            final Directory parent = (Directory) find(names.subList(0, names.size() - 1));
            change(new Directory.Entry(parent, names.getLast()), null, node);
            parent.force();
        }
    }

    /** Puts a new inode under a name, and creates missing parents. Forces each directory that lacks a durable name for it. */
    public void replace(final String file, final byte[] content) {
        final List<String> names = names(file);
        Node node = root;
        for (int i = 0; i < names.size(); i++) {
            if (!(node instanceof final Directory directory)) {
                throw new IllegalArgumentException(file + ": a parent is not a directory");
            }
            final Directory.Entry entry = new Directory.Entry(directory, names.get(i));
            final boolean isParent = i < names.size() - 1;
            node = isParent && entry.node() != null ? entry.node() : create(entry, isParent);
            if (directory.certain(entry.name()) != node) {
                directory.force();
            }
        }
        overwrite(file, 0, content);
    }

    /** Kills all mounts and frees the native memory. Close the objects that have mappings first: an access can crash the JVM. */
    @Override
    public void close() {
        mounts.forEach(Mount::kill);
        mappings.forEach(SimulatedDisk::free);
        mappings.clear();
    }

    private List<String> names(final String path) {
        return namesByPath.computeIfAbsent(path, DiskPath::split);
    }

    /** Returns null if the path is missing. */
    Node find(final List<String> names) {
        Node node = root;
        for (final String name : names) {
            node = node instanceof final Directory directory ? directory.entries.get(name) : null;
        }
        return node;
    }

    private RegularFile file(final String path) {
        if (find(names(path)) instanceof final RegularFile file) {
            return file;
        }
        throw new IllegalArgumentException(path + ": is not a regular file");
    }

    Node create(final Directory.Entry entry, final boolean isDirectory) {
        final Node node = isDirectory ? new Directory(nodes.size()) : new RegularFile(nodes.size());
        node.permissions = isDirectory ? DIRECTORY_MODE : FILE_MODE;
        node.modifiedMs = clock.time();
        node.diskHash = root.diskHash;
        nodes.add(node);
        change(null, entry, node);
        return node;
    }

    void change(final Directory.Entry source, final Directory.Entry target, final Node node) {
        Directory.change(changeCount++, source, target, node, clock.time());
    }

    void forEachFile(final Consumer<RegularFile> action) {
        for (final Node node : nodes) {
            if (node instanceof final RegularFile file) {
                action.accept(file);
            }
        }
    }

    /** Returns the mapping of a file, and frees the unused mappings of other files. */
    Mapping map(final RegularFile file, final long length) {
        for (final Mapping mapping : List.copyOf(mappings)) {
            final boolean isReusable = mapping.file == file && length <= mapping.memory.byteSize();
            if (!isReusable && !mapping.isUsedBy(_ -> true)) {
                free(mapping);
                mappings.remove(mapping);
            }
        }
        return file.map(length, mappings);
    }

    private static void free(final Mapping mapping) {
        mapping.file.unmap(mapping);
        mapping.free();
    }
}
