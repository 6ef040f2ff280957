package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** Mounts ext4 on a block device that can fail. Only root can mount one. */
final class FailingDisk implements AutoCloseable {
    private static final long LENGTH = 8L * 1024 * 1024;

    private final Path root;
    private final Path image;
    /** Contains the blocks that the device had at its failure. */
    private final Path rescued;

    private FailingDisk(final Path folder) {
        root = folder.resolve("disk");
        image = folder.resolve("image");
        rescued = folder.resolve("rescued");
    }

    /** Creates a disk in a folder. Returns null if this user may not mount, or the machine has no loop devices. */
    static FailingDisk create(final Path folder) throws IOException {
        final FailingDisk disk = new FailingDisk(folder);
        Files.createDirectory(disk.root);
        disk.resize(LENGTH);
        return run("mkfs.ext4", "-q", "-b", "4096", disk.image.toString()) && disk.mount(disk.image) ? disk : null;
    }

    Path root() {
        return root;
    }

    /** Lets all reads and writes of the device fail. Data that is only in the page cache is lost. */
    void fail() throws IOException {
        final String device = Files.getFileStore(root).name();
        Files.copy(image, rescued);
        resize(0);
        assertTrue(run("losetup", "--set-capacity", device), device);
    }

    /** Lets the file system notice the failure, as it does by itself within seconds. It then refuses all changes. */
    void notice() {
        assertThrows(IOException.class, () -> {
            for (int attempt = 0; attempt < 100; attempt++) { // only a change that it cannot write shows the failure
                run("sync", "--file-system", root.toString());
                Files.createFile(root.resolve("probe-" + attempt));
            }
        });
    }

    /** Replaces the failed device with one that has the same blocks. */
    void repair() {
        close();
        assertTrue(mount(rescued));
    }

    private void resize(final long length) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(length);
        }
    }

    private boolean mount(final Path blocks) {
        return run("mount", "-t", "ext4", "-o", "loop,errors=remount-ro", blocks.toString(), root.toString());
    }

    private static boolean run(final String... command) {
        try {
            return new ProcessBuilder(command).start().onExit().join().exitValue() == 0;
        } catch (final IOException e) {
            return false; // the program is not installed
        }
    }

    @Override
    public void close() {
        assertTrue(run("umount", "--lazy", root.toString())); // another program may look at it
    }
}
