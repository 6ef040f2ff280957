package io.venation.store;

import io.venation.receipt.Digest;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;

/** The contents of a checkpoint file; see {@link CheckpointLayout}. */
record Checkpoint(long sequence, long journalGeneration, long indexGeneration, int indexChecksum, StoreState state) {
    /** Replaces the checkpoint file. */
    void write(final StoreFiles files, final Path directory, final StoreHeader store) throws IOException {
        final int length = Math.toIntExact(length(state.roots.size(), state.free.count()));
        final ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.put(store.of(FileKind.CHECKPOINT, 0, 0).page())
                .putLong(sequence)
                .putLong(journalGeneration)
                .putLong(indexGeneration)
                .putLong(Integer.toUnsignedLong(indexChecksum))
                .putLong(state.slotCount)
                .putLong(state.frameCount)
                .putLong(state.payloadBytes)
                .putLong(state.bytesPut)
                .putLong(state.quarantinedCount)
                .putLong(state.mayLackRoots ? 1 : 0)
                .putLong(state.roots.size())
                .putLong(state.free.count());
        state.roots.forEach((root, pins) -> bytes.putLong(root.word0())
                .putLong(root.word1())
                .putLong(root.word2())
                .putLong(root.word3())
                .putLong(pins));
        for (int i = 0; i < state.free.count(); i++) {
            bytes.putLong(state.free.get(i));
        }
        bytes.putInt(crc(bytes));
        files.replace(FileKind.CHECKPOINT.path(directory), bytes.flip());
    }

    private static int crc(final ByteBuffer bytes) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, bytes.position());
        return (int) crc.getValue();
    }

    /**
     * Reads the checkpoint.
     *
     * @return empty if the file is missing or damaged. The journal then provides the complete state.
     * @throws StoreException if the file is undamaged but belongs to another store or version.
     */
    static Optional<Checkpoint> read(final Path directory, final StoreHeader store) throws IOException {
        final Path path = FileKind.CHECKPOINT.path(directory);
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ)) {
            store.checkSameStore(path, StoreHeader.read(path, channel, 0, FileKind.CHECKPOINT));
            final int length = length(channel);
            if (length != channel.size()) {
                return Optional.empty();
            }
            final ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
            StoreFiles.read(channel, bytes, 0);
            return isWhole(bytes.flip()) ? Optional.of(parse(bytes)) : Optional.empty();
        } catch (final NoSuchFileException | DamagedHeaderException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns the file length that the counts require, or −1 if it is impossible. This check prevents large allocations
     * for a damaged file.
     */
    private static int length(final FileChannel channel) throws IOException {
        final ByteBuffer counts = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        StoreFiles.read(
                channel,
                counts,
                CheckpointLayout.STATE_OFFSET + CheckpointLayout.STATE_LENGTH - (long) counts.capacity());
        final long roots = counts.getLong(0);
        final long free = counts.getLong(Long.BYTES);
        final boolean isPossible = roots >= 0 && roots <= Integer.MAX_VALUE && free >= 0 && free <= Integer.MAX_VALUE;
        final long length = isPossible ? length(roots, free) : -1;
        return (int) length == length ? (int) length : -1;
    }

    private static long length(final long roots, final long free) {
        return CheckpointLayout.STATE_OFFSET
                + CheckpointLayout.STATE_LENGTH
                + CheckpointLayout.ROOT_LENGTH * roots
                + Long.BYTES * free
                + Integer.BYTES;
    }

    private static boolean isWhole(final ByteBuffer bytes) {
        final int end = bytes.limit() - Integer.BYTES;
        return end >= CheckpointLayout.STATE_OFFSET + CheckpointLayout.STATE_LENGTH
                && bytes.getInt(end) == crc(bytes.position(end));
    }

    private static Checkpoint parse(final ByteBuffer bytes) {
        bytes.position(CheckpointLayout.STATE_OFFSET);
        final StoreState state = new StoreState();
        final long sequence = bytes.getLong();
        final long journalGeneration = bytes.getLong();
        final long indexGeneration = bytes.getLong();
        final int indexChecksum = (int) bytes.getLong();
        state.slotCount = bytes.getLong();
        state.frameCount = bytes.getLong();
        state.payloadBytes = bytes.getLong();
        state.bytesPut = bytes.getLong();
        state.quarantinedCount = bytes.getLong();
        state.mayLackRoots = bytes.getLong() != 0;
        final long rootCount = bytes.getLong();
        final long freeCount = bytes.getLong();
        for (long i = 0; i < rootCount; i++) {
            state.roots.put(
                    new Digest(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()), bytes.getLong());
        }
        for (long i = 0; i < freeCount; i++) {
            state.free.push(bytes.getLong());
        }
        return new Checkpoint(sequence, journalGeneration, indexGeneration, indexChecksum, state);
    }
}
