package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.tree.TreeBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Contains the files that release 0.1.0 has written, and the content that went into them.
 *
 * <pre>
 *   store/                     a closed store with the snapshots "monday" (a file tree) and "map" (an ordered map)
 *   journal/                   six frames in two signed segments
 *   proof                      of frame 1 of the journal
 *   keys/                      the key that has signed, and one trusted node
 *   file/ directory/ object/   transfers in an earlier protocol, which no test reads
 * </pre>
 *
 * @param files by their paths in the archive.
 */
record Recording(Map<String, byte[]> files) {
    static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");
    static final int MAP_ENTRY_COUNT = 1_000;
    static final int ORDER_COUNT = 6;

    /** Creates the files of the snapshot. */
    static Path fileTree(final Path root) throws IOException {
        final Path directory = Files.createDirectories(root.resolve("directory"));
        final String lines =
                IntStream.range(0, 5_000).mapToObj(i -> "line " + i + "\n").collect(Collectors.joining());
        setModeAndTime(Files.writeString(directory.resolve("lines.txt"), lines), "rw-r-----");
        setModeAndTime(Files.writeString(root.resolve("hello.txt"), "hello"), "rw-r--r--");
        setModeAndTime(Files.createFile(root.resolve("empty")), "rwx------");
        Files.getFileAttributeView(
                        Files.createSymbolicLink(root.resolve("link"), Path.of("hello.txt")),
                        BasicFileAttributeView.class,
                        LinkOption.NOFOLLOW_LINKS)
                .setTimes(FileTime.from(TIME), null, null);
        setModeAndTime(directory, "rwxr-x---");
        setModeAndTime(root, "rwxr-xr-x");
        return root;
    }

    private static void setModeAndTime(final Path path, final String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
        Files.setLastModifiedTime(path, FileTime.from(TIME));
    }

    /** Returns the entries of the ordered map. It needs several nodes. */
    static TreeBatch mapEntries() {
        final TreeBatch batch = new TreeBatch();
        for (int i = 0; i < MAP_ENTRY_COUNT; i++) {
            batch.put(("key " + i).getBytes(UTF_8), ("value " + i).getBytes(UTF_8));
        }
        return batch;
    }

    /** Returns the payload of a frame in the journal. */
    static String order(final int sequence) {
        return "order " + sequence + "\n";
    }

    /** Reads the archive of a release. */
    static Recording of(final String version) throws IOException {
        final Map<String, byte[]> files = new TreeMap<>();
        try (ZipInputStream zip =
                new ZipInputStream(Recording.class.getResourceAsStream("release-" + version + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), zip.readAllBytes());
            }
        }
        return new Recording(files);
    }

    /** Writes the files of a directory into a folder, with the permissions that keys need. Returns the new directory. */
    Path unpack(final String name, final Path folder) throws IOException {
        final Path directory = Files.createDirectory(folder.resolve(name));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        for (final Map.Entry<String, byte[]> file : files.entrySet()) {
            if (file.getKey().startsWith(name + "/")) {
                final Path path = Files.write(folder.resolve(file.getKey()), file.getValue());
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
            }
        }
        return directory;
    }
}
