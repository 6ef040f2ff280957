package io.venation.journal.internal.state;

import io.venation.journal.internal.Fields;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;

/**
 * Stores a {@link SiteState} in two equal files, because no other site could repair it. They are overwritten in turn, so a write needs
 * no free space unless the state has grown, and an interruption tears at most one. The valid file with the higher commit counts.
 *
 * <pre>
 *   0           7         8            12           16           24
 *   | "VENSITE" | version | CRC32C u32 | length i32 | commit i64 | state | zeroes up to a multiple of 4,096
 * </pre>
 *
 * <p>The checksum covers the version, and the bytes from the length to the end of the state. Any thread.
 */
public final class StateFiles {
    public static final List<String> NAMES = List.of("state-0", "state-1");

    private static final byte[] MAGIC = "VENSITE".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 4;
    private static final int CHECKSUM_OFFSET = 8;
    private static final int LENGTH_OFFSET = 12;
    private static final int COMMIT_OFFSET = 16;
    private static final int STATE_OFFSET = 24;
    private static final int FILE_LIMIT = 16 << 20;

    /** The valid content of one file. */
    @SuppressWarnings("ArrayRecordComponent") // no code compares or changes it
    private record Copy(int version, long commit, byte[] content) {}

    private StateFiles() {}

    /** Returns whether one of the files is valid. */
    public static boolean exist(final Path directory) throws IOException {
        return !copies(directory).isEmpty();
    }

    /**
     * Returns the latest state, or null without a journal. It is settled if both files have it. The state of an earlier release is
     * converted in memory, and the next {@link #write} stores it.
     */
    public static SiteState read(final Path directory) throws IOException {
        final List<Copy> copies = copies(directory);
        if (isCurrent(copies)) {
            final Copy latest = copies.getLast();
            final SiteState state = SiteState.read(Fields.decoder(latest.content), latest.commit);
            state.isSettled = copies.size() == NAMES.size() && copies.getFirst().commit == latest.commit;
            return state;
        }
        try {
            final SiteState converted = copies.isEmpty()
                    ? Migration.read(directory, 0, null, 0)
                    : Migration.read(
                            directory, copies.getLast().version, copies.getLast().content, copies.getLast().commit);
            if (!isCurrent(copies(directory))) {
                return converted;
            }
        } catch (final StoreException e) {
            if (!isCurrent(copies(directory))) {
                throw e;
            }
        }
        return read(directory); // another process has migrated the journal meanwhile
    }

    private static boolean isCurrent(final List<Copy> copies) {
        return !copies.isEmpty() && copies.getLast().version == VERSION;
    }

    /** Returns the valid files, the latest one last. */
    private static List<Copy> copies(final Path directory) throws IOException {
        return Stream.of(readFile(directory.resolve(NAMES.get(0))), readFile(directory.resolve(NAMES.get(1))))
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingLong(Copy::commit))
                .toList();
    }

    private static Copy readFile(final Path path) throws IOException {
        final ByteBuffer bytes;
        try (FileChannel file = StoreFiles.open(path, StandardOpenOption.READ)) {
            bytes = ByteBuffer.allocate((int) Math.min(file.size(), FILE_LIMIT));
            StoreFiles.read(file, bytes, 0);
        } catch (final NoSuchFileException _) {
            return null;
        }
        final int length = bytes.position() < STATE_OFFSET ? -1 : bytes.getInt(LENGTH_OFFSET);
        if (length < 0
                || length > bytes.position() - STATE_OFFSET
                || bytes.getInt(CHECKSUM_OFFSET) != checksum(bytes, length)) {
            return null;
        }
        final int version = Byte.toUnsignedInt(bytes.get(MAGIC.length));
        if (version > VERSION) {
            throw new StoreException(path, "has version " + version + ". Use a later release");
        }
        return new Copy(
                version,
                bytes.getLong(COMMIT_OFFSET),
                Arrays.copyOfRange(bytes.array(), STATE_OFFSET, STATE_OFFSET + length));
    }

    private static int checksum(final ByteBuffer bytes, final int length) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes.get(MAGIC.length));
        crc.update(bytes.slice(LENGTH_OFFSET, STATE_OFFSET - LENGTH_OFFSET + length));
        return (int) crc.getValue();
    }

    /** Makes a state durable in both files. The caller has the lock of the control file. */
    public static void write(final Path directory, final SiteState state, final StoreFiles files) throws IOException {
        final byte[] content = Fields.encode(state::write);
        final ByteBuffer bytes = ByteBuffer.allocate(
                        BitUtil.align(STATE_OFFSET + content.length, SegmentHeader.PAGE_LENGTH))
                .put(0, MAGIC)
                .put(MAGIC.length, (byte) VERSION)
                .putInt(LENGTH_OFFSET, content.length)
                .putLong(COMMIT_OFFSET, state.commit)
                .put(STATE_OFFSET, content);
        bytes.putInt(CHECKSUM_OFFSET, checksum(bytes, content.length));
        final Copy first = readFile(directory.resolve(NAMES.get(0)));
        final Copy second = readFile(directory.resolve(NAMES.get(1)));
        final boolean isSecondWorse = first != null && (second == null || second.commit < first.commit);
        for (final String name : isSecondWorse ? NAMES.reversed() : NAMES) { // a torn write must leave the better file
            final Path path = directory.resolve(name);
            try (FileChannel file = StoreFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                StoreFiles.writeZeroes(
                        file, file.size(), Math.max(0, bytes.capacity() - file.size())); // a full disk refuses this
                StoreFiles.write(file, bytes.clear(), 0);
                files.force(path, file);
            }
            if (!state.isSettled) { // the file can be new
                files.forceDirectory(directory);
            }
        }
    }
}
