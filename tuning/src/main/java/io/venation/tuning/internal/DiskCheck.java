package io.venation.tuning.internal;

import io.venation.tuning.internal.Finding.Severity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Measures how long a disk takes to make a frame durable. */
public final class DiskCheck {
    /** Name of the finding. */
    public static final String NAME = "disk sync";

    private static final int ROUNDS = 9;
    private static final int LENGTH = 12_288;
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Set<String> MEMORY_TYPES = Set.of("tmpfs", "ramfs");

    private static final Pattern NETWORK_TYPES =
            Pattern.compile("nfs\\d?|cifs|smb3|smbfs|9p|ceph|fuse\\.(sshfs|glusterfs|s3fs|rclone|gcsfuse)");

    private DiskCheck() {}

    /**
     * Appends nine frames to a temporary file, and forces each of them.
     *
     * @param directory on the disk.
     * @return the finding.
     * @throws IOException if the directory cannot be written.
     */
    public static Finding run(final Path directory) throws IOException {
        final FileStore store = Files.getFileStore(directory);
        final long[] durationsNs = new long[ROUNDS];
        final Path path = directory.resolve(".venation-doctor-" + System.nanoTime());
        // DELETE_ON_CLOSE would remove the name at once. ZFS and Btrfs do not force a file without a name.
        final FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (file) {
            for (int i = 0; i < ROUNDS; i++) {
                file.write(ByteBuffer.allocate(LENGTH));
                final long startNs = System.nanoTime();
                file.force(false);
                durationsNs[i] = System.nanoTime() - startNs;
            }
        } finally {
            Files.delete(path);
        }
        return judge(directory, store.type(), durationsNs);
    }

    static Finding judge(final Path directory, final String type, final long... durationsNs) {
        Arrays.sort(durationsNs);
        final long medianNs = durationsNs[durationsNs.length / 2];
        final String evidence = String.format(
                Locale.ROOT,
                "%.2f ms (%.2f to %.2f) in %s (%s)",
                medianNs / 1e6,
                durationsNs[0] / 1e6,
                durationsNs[durationsNs.length - 1] / 1e6,
                directory,
                type);
        if (MEMORY_TYPES.contains(type)) {
            return new Finding(
                    NAME,
                    Severity.ERROR,
                    evidence,
                    "This file system is in memory, so nothing there is durable. Put stores and journals on a disk.",
                    null);
        }
        if (NETWORK_TYPES.matcher(type).matches()) {
            return Finding.warning(
                    NAME,
                    evidence,
                    "This is a network file system, which can lose locks and show stale files. Put journals and stores on a local one, such as ext4 or XFS.",
                    null);
        }
        return medianNs < SLOW_NS
                ? Finding.ok(NAME, evidence)
                : Finding.warning(
                        NAME,
                        evidence,
                        "Each durable write waits so long, and a link waits at both sites. Put journals and ledgers on an"
                                + " SSD.",
                        null);
    }
}
