package io.venation.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small file system. Only root can mount one. */
public final class SmallDisk implements AutoCloseable {
    private static final int BLOCK_LENGTH = 4_096;

    private final Path root;

    private SmallDisk(final Path root) {
        this.root = root;
    }

    /** Mounts a disk on an empty directory. Returns null if this user may not mount. */
    public static SmallDisk mount(final Path directory, final String size) throws IOException {
        Files.createDirectories(directory);
        return mount(directory.toString(), "size=" + size) ? new SmallDisk(directory) : null;
    }

    /** Mounts ext4 from a new image beside the directory. Returns null if this user or this system cannot. */
    static SmallDisk mountExt4(final Path directory, final String size) throws IOException {
        Files.createDirectories(directory);
        final String script = "mkfs.ext4 -q -b 4096 -m 0 \"$0.img\" $1 && mount -o loop \"$0.img\" \"$0\"";
        return run("sh", "-c", script, directory.toString(), size) ? new SmallDisk(directory) : null;
    }

    private static boolean mount(final String directory, final String options) throws IOException {
        return run("mount", "-t", "tmpfs", "-o", options, "tmpfs", directory);
    }

    static boolean run(final String... command) throws IOException {
        try {
            return new ProcessBuilder(command).redirectErrorStream(true).start().waitFor() == 0;
        } catch (final InterruptedException e) {
            throw new IOException(e);
        }
    }

    /** Makes the disk read-only. */
    void makeReadOnly() throws IOException {
        if (!mount(root.toString(), "remount,ro")) {
            throw new IOException(root + " cannot be made read-only");
        }
    }

    long freeBytes() throws IOException {
        return Files.getFileStore(root).getUsableSpace();
    }

    /** Fills the disk to the last byte. */
    public Path fill() throws IOException {
        final Path filler = Files.createTempFile(root, "filler", "");
        try (var out = Files.newOutputStream(filler)) {
            while (true) {
                out.write(new byte[BLOCK_LENGTH]);
            }
        } catch (final IOException e) {
            if (freeBytes() != 0) {
                throw e;
            }
        }
        return filler;
    }

    @Override
    public void close() throws IOException {
        if (!run("umount", "--lazy", root.toString())) { // another program may be reading the directory
            throw new IOException(root + " cannot be unmounted");
        }
    }
}
