package io.venation.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Contains the files that a release has written with {@link ReleaseRecorder}.
 *
 * <pre>
 *   store/                     a closed store with the snapshots "monday" (a file tree) and "map" (an ordered map)
 *   journal/                   six frames in two signed segments
 *   proof                      of frame 1 of the journal
 *   keys/                      the key that has signed, and one trusted node
 *   file/ directory/ object/   one transfer each, with the streams "requests", "frames" and "replies"
 * </pre>
 *
 * @param files by their paths in the archive.
 */
record Recording(Map<String, byte[]> files) {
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

    /** Returns the messages of a stream. In the file, each follows its length, a big-endian u16. */
    List<byte[]> messages(final String path) {
        return messages(files.get(path));
    }

    static List<byte[]> messages(final byte[] stream) {
        final List<byte[]> messages = new ArrayList<>();
        final ByteBuffer rest = ByteBuffer.wrap(stream);
        while (rest.hasRemaining()) {
            final byte[] message = new byte[Short.toUnsignedInt(rest.getShort())];
            rest.get(message);
            messages.add(message);
        }
        return messages;
    }
}
