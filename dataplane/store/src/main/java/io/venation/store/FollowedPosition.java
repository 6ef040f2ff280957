package io.venation.store;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Reads and writes the file {@code follows-STORE}: the position up to which this store has followed the log of another
 * store. The file has one line, {@code 1 POSITION CRC}, and is replaced as a whole. 1 is the version. CRC is the CRC32C
 * of the text before it, without the space, in eight hexadecimal digits.
 */
final class FollowedPosition {
    private static final String PREFIX = "follows-";
    private static final int LENGTH_LIMIT = 1_024;

    private static final Pattern LINE = Pattern.compile("(1 (.+)) ([0-9a-f]{8})\n");

    private static final Pattern NAME = Pattern.compile(PREFIX + "([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})");

    private FollowedPosition() {}

    private static Path path(final Path directory, final UUID source) {
        return directory.resolve(PREFIX + source);
    }

    /** Returns whether a file is an incomplete file of {@link #write}. */
    static boolean isTemporary(final Path file) {
        final String name = file.getFileName().toString();
        return name.startsWith(PREFIX) && name.endsWith(StoreFiles.TEMPORARY);
    }

    /**
     * Reads the position. The result is empty if the file is missing or damaged; the follower then starts from the
     * beginning.
     */
    static Optional<LogPosition> read(final Path directory, final UUID source) throws IOException {
        final String line;
        try {
            if (Files.size(path(directory, source)) > LENGTH_LIMIT) {
                return Optional.empty();
            }
            line = Files.readString(path(directory, source), StandardCharsets.ISO_8859_1);
        } catch (final NoSuchFileException _) {
            return Optional.empty();
        }
        final Matcher parts = LINE.matcher(line);
        if (!parts.matches() || !crc(parts.group(1)).equals(parts.group(3))) {
            return Optional.empty();
        }
        return Optional.of(LogPosition.parse(parts.group(2)))
                .filter(position -> position.store().equals(source));
    }

    /** Returns whether the file contains a position and fails its checksum. */
    static boolean isDamaged(final Path path) throws IOException {
        final Matcher name = NAME.matcher(path.getFileName().toString());
        return name.matches()
                && read(path.getParent(), UUID.fromString(name.group(1))).isEmpty();
    }

    /** Returns whether a store has positions, but none in the log of a source. */
    static boolean hasOnlyOthers(final Path directory, final UUID source) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return Files.notExists(path(directory, source))
                    && files.anyMatch(
                            file -> NAME.matcher(file.getFileName().toString()).matches());
        }
    }

    /** Replaces the file. */
    static void write(final StoreFiles files, final Path directory, final LogPosition position) throws IOException {
        final String text = "1 " + position;
        final byte[] line = (text + " " + crc(text) + "\n").getBytes(StandardCharsets.ISO_8859_1);
        files.replace(path(directory, position.store()), ByteBuffer.wrap(line));
    }

    private static String crc(final String text) {
        final CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
