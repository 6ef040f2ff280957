package io.venation.file.internal.target;

import io.venation.file.internal.Fingerprint;
import io.venation.file.internal.PathBytes;
import io.venation.store.internal.LibC;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies a directory and its file system, whichever mount leads to it. Any thread. */
final class DirectoryPlace {
    private static final int FSID_INDEX = 7;
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    // The fields of a line in /proc/self/mountinfo.
    private static final int DEVICE = 2;
    private static final int ROOT = 3;
    private static final int MOUNT_POINT = 4;

    private DirectoryPlace() {}

    /** Returns a value other than 0 that survives a reboot, and changes if the directory gets or loses a mount. */
    static long fileSystem(final Path path) throws IOException {
        try (DirectoryHandle directory = DirectoryHandle.at(path)) {
            final boolean isMountPoint =
                    new TargetEntry(directory, null).mountId() != new TargetEntry(directory, Path.of("..")).mountId();
            final long[] statfs = new long[Volumes.STATFS_WORD_COUNT];
            LibC.require(LibC.call("fstatfs", directory.descriptor(), MemorySegment.ofArray(statfs)), null);
            return Fingerprint.add(Fingerprint.add(isMountPoint ? 1 : 0, statfs[0]), statfs[FSID_INDEX]) | 1;
        }
    }

    /**
     * Returns a value for each directory from the top of the file system down to this entry, also for those that its mount hides. All
     * processes of one running kernel get the same values.
     *
     * @return an empty list if the kernel does not show the mount.
     */
    static List<Long> lineage(final Path path) throws IOException {
        final String id;
        final boolean isDirectory = Files.isDirectory(path);
        try (DirectoryHandle directory = DirectoryHandle.at(isDirectory ? path : path.getParent())) {
            id = new TargetEntry(directory, isDirectory ? null : path.getFileName()).mountId() + " ";
        }
        final String real = new String(PathBytes.bytes(path.toRealPath()), StandardCharsets.ISO_8859_1);
        final List<Long> lineage = new ArrayList<>();
        for (final String line : mounts()) {
            final String[] fields = line.split(" ", -1);
            if (line.startsWith(id) && real.startsWith(unescape(fields[MOUNT_POINT]))) {
                final String below =
                        real.substring(unescape(fields[MOUNT_POINT]).length());
                long value = Fingerprint.of(0, Files.readAllBytes(Path.of("/proc/sys/kernel/random/boot_id")));
                for (final String name : (fields[DEVICE] + "/" + unescape(fields[ROOT]) + "/" + below).split("/", -1)) {
                    if (!name.isEmpty()) {
                        value = Fingerprint.of(value, name.getBytes(StandardCharsets.ISO_8859_1));
                        lineage.add(value);
                    }
                }
            }
        }
        return lineage;
    }

    /** Returns the mount points inside a directory, whose path has no symbolic links. */
    static List<Path> mountsBelow(final Path directory) throws IOException {
        final String prefix =
                new String(PathBytes.bytes(directory), StandardCharsets.ISO_8859_1).replaceFirst("/?$", "/");
        return mounts().stream()
                .map(line -> unescape(line.split(" ", -1)[MOUNT_POINT]))
                .filter(point -> point.startsWith(prefix) && point.length() > prefix.length())
                .map(point -> PathBytes.resolve(
                        directory, point.substring(prefix.length()).getBytes(StandardCharsets.ISO_8859_1)))
                .toList();
    }

    private static List<String> mounts() throws IOException {
        return List.of(Files.readString(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1)
                .split("\n", 0));
    }

    private static String unescape(final String field) {
        return ESCAPE.matcher(field)
                .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
    }
}
