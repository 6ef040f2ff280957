package io.venation.host.internal.cluster;

import io.aeron.Aeron;
import io.aeron.archive.ArchiveMarkFile;
import io.aeron.archive.codecs.CatalogHeaderDecoder;
import io.aeron.archive.codecs.RecordingDescriptorDecoder;
import io.aeron.archive.codecs.RecordingDescriptorEncoder;
import io.aeron.archive.codecs.RecordingDescriptorHeaderDecoder;
import io.aeron.archive.codecs.RecordingState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.agrona.BitUtil;
import org.agrona.SemanticVersion;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads and verifies the catalog of an archive that does not run. Aeron writes its checksums, but does not check them at its start. */
final class ArchiveCatalog {
    static final String NAME = "archive.catalog";

    private static final int ALIGNMENT = BitUtil.CACHE_LINE_LENGTH;
    private static final int HEADER_LENGTH = RecordingDescriptorHeaderDecoder.BLOCK_LENGTH;

    private ArchiveCatalog() {}

    /**
     * Returns the recordings of an archive by their ids.
     *
     * @throws DamagedFileException if the catalog is damaged or missing.
     */
    static Map<Long, LogRecording> read(final Path archive) throws IOException {
        final Path file = archive.resolve(NAME);
        if (Files.notExists(file)) {
            throw new DamagedFileException(file, "is missing");
        }
        try {
            return parse(archive, new UnsafeBuffer(Files.readAllBytes(file)));
        } catch (final IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new DamagedFileException(file, "is damaged");
        }
    }

    private static Map<Long, LogRecording> parse(final Path archive, final UnsafeBuffer bytes) {
        require(bytes.capacity() >= CatalogHeaderDecoder.BLOCK_LENGTH);
        final CatalogHeaderDecoder catalog = new CatalogHeaderDecoder()
                .wrap(bytes, 0, CatalogHeaderDecoder.BLOCK_LENGTH, CatalogHeaderDecoder.SCHEMA_VERSION);
        require(SemanticVersion.major(catalog.version()) == ArchiveMarkFile.MAJOR_VERSION
                && catalog.alignment() == ALIGNMENT);
        final Map<Long, LogRecording> recordings = new HashMap<>();
        final RecordingDescriptorHeaderDecoder header = new RecordingDescriptorHeaderDecoder();
        final RecordingDescriptorDecoder entry = new RecordingDescriptorDecoder();
        int offset = CatalogHeaderDecoder.BLOCK_LENGTH;
        long id = 0;
        for (; offset + HEADER_LENGTH < bytes.capacity() && bytes.getInt(offset) != 0; id++) {
            header.wrap(bytes, offset, HEADER_LENGTH, RecordingDescriptorDecoder.SCHEMA_VERSION);
            offset += HEADER_LENGTH;
            require(header.length() >= RecordingDescriptorDecoder.BLOCK_LENGTH
                    && header.length() <= bytes.capacity() - offset
                    && (HEADER_LENGTH + header.length()) % ALIGNMENT == 0);
            entry.wrap(
                    bytes, offset, RecordingDescriptorDecoder.BLOCK_LENGTH, RecordingDescriptorDecoder.SCHEMA_VERSION);
            require(entry.recordingId() >= id);
            id = entry.recordingId();
            if (header.state() == RecordingState.VALID) {
                require(entry.stopPosition() >= Aeron.NULL_VALUE);
                recordings.put(id, new LogRecording(archive, entry));
                if (!matches(header, bytes, offset)) {
                    // After a crash, Aeron sets these fields and leaves the checksum as it is.
                    new RecordingDescriptorEncoder()
                            .wrap(bytes, offset)
                            .stopPosition(Aeron.NULL_VALUE)
                            .stopTimestamp(Aeron.NULL_VALUE);
                    require(matches(header, bytes, offset));
                }
            }
            offset += header.length();
        }
        // After a loss of power, the count can include an entry that was not written.
        require(catalog.nextRecordingId() >= id && LogRecording.isZero(bytes.byteArray(), offset, bytes.capacity()));
        return recordings;
    }

    /** If Aeron has replaced an entry with a shorter one, the checksum covers only that one. */
    private static boolean matches(
            final RecordingDescriptorHeaderDecoder header, final UnsafeBuffer bytes, final int offset) {
        for (int length = header.length(); length > 0; length -= ALIGNMENT) {
            if (LogRecording.checksum(bytes.byteArray(), offset, length) == header.checksum()) {
                return true;
            }
        }
        return false;
    }

    private static void require(final boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException();
        }
    }
}
