package io.venation.store;

import io.venation.frame.internal.OffHeap;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.zip.CRC32C;

/**
 * Maps digests to slots: an open-addressing hash table in a mapped file, at most three quarters full.
 *
 * <pre>
 *   0          4,096                                     4,096 + 8 × places
 *   +----------+---------+---------+---------+--- … -----+
 *   |  header  | place 0 | place 1 | place 2 |           |      63           40 39            0
 *   +----------+---------+---------+---------+--- … -----+      +--------------+--------------+
 *                    a place, 8 bytes, 0 if it is empty:        | fingerprint  |   slot + 1   |
 *                                                               +--------------+--------------+
 * </pre>
 *
 * <p>The home place is the high bits of the digest's first 8 bytes times an odd number that depends on the store's id.
 * An attacker who does not know the id cannot construct frames with the same home place. The fingerprint is bytes 8..10
 * of the digest. It avoids most comparisons with the digests, which are in the segments.
 *
 * <p>Entries are added and never moved. A removed entry leaves a place that matches nothing. A full table is replaced
 * by a table of the next generation, in a new file.
 *
 * <p>One thread writes. Readers may be in any process: the writer releases an entry after it has written frame, digest
 * and receipt, and a reader acquires it. The index costs 8 / ¾ to 8 / ⅜ bytes per frame, plus 32 for the digest.
 */
final class SlotIndex implements AutoCloseable {
    static final long ABSENT = -1;
    static final long MIN_PLACES = 1 << 10;
    /** Enough for the maximum number of slots in a store. */
    private static final long MAX_PLACES = 1L << 32;

    private static final int PLACES_OFFSET = StoreFileLayout.PAGE_LENGTH;
    private static final int SLOT_BITS = 40;
    private static final long SLOT_MASK = (1L << SLOT_BITS) - 1;
    private static final long TAKEN_OUT = SLOT_MASK;
    private static final int CHECKSUM_RUN = 1 << 18;

    private final Path path;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment memory;
    private final Segments segments;
    private final long generation;
    private final long multiplier;
    private final long places;
    private final long mask;
    private final int shift;
    private final boolean isInFile;
    private long used;

    /** Maps a file, or allocates memory if {@code channel} is null. */
    private SlotIndex(
            final Path path,
            final FileChannel channel,
            final StoreHeader header,
            final Segments segments,
            final boolean isWritable)
            throws IOException {
        this.path = path;
        this.segments = segments;
        generation = header.number();
        multiplier = header.storeId().getLeastSignificantBits() | 1;
        final long count = header.parameter();
        mask = count - 1;
        shift = Long.numberOfLeadingZeros(mask);
        isInFile = channel != null;
        memory = isInFile
                ? channel.map(
                        isWritable ? FileChannel.MapMode.READ_WRITE : FileChannel.MapMode.READ_ONLY,
                        0,
                        length(count),
                        arena)
                : arena.allocate(length(count), StoreFileLayout.PAGE_LENGTH);
        places = memory.address() + PLACES_OFFSET;
    }

    private static long length(final long places) {
        return PLACES_OFFSET + places * Long.BYTES;
    }

    /** Returns the number of places in a table for this many frames. */
    static long placesFor(final long frames) {
        long places = MIN_PLACES;
        while (frames > places / 4 * 3) {
            places <<= 1;
        }
        return places;
    }

    /** Creates an empty table. The {@code generation} is part of its file name. */
    static SlotIndex create(
            final Path directory,
            final StoreHeader store,
            final long generation,
            final long places,
            final Segments segments)
            throws IOException {
        final Path path = FileKind.INDEX.path(directory, generation);
        final StoreHeader header = store.of(FileKind.INDEX, generation, places);
        try (FileChannel channel = StoreFiles.open(
                path,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            StoreFiles.write(channel, header.page(), 0);
            StoreFiles.writeHugeZeroes(channel, PLACES_OFFSET, places * Long.BYTES);
            return new SlotIndex(path, channel, header, segments, true);
        } catch (final IOException e) {
            Files.deleteIfExists(path);
            throw e;
        }
    }

    /**
     * Creates an empty table without a file, for a disk that is full or read-only.
     *
     * @param generation of the file that readers use meanwhile. The table that replaces this one gets the next
     *                   generation.
     */
    static SlotIndex inMemory(
            final Path directory,
            final StoreHeader store,
            final long generation,
            final long places,
            final Segments segments)
            throws IOException {
        final StoreHeader header = store.of(FileKind.INDEX, generation, places);
        return new SlotIndex(FileKind.INDEX.path(directory, generation), null, header, segments, true);
    }

    /** Maps the table of a generation. */
    static SlotIndex open(
            final Path directory,
            final StoreHeader store,
            final long generation,
            final Segments segments,
            final boolean isWritable)
            throws IOException {
        final Path path = FileKind.INDEX.path(directory, generation);
        try (FileChannel channel = StoreFiles.openExisting(path, isWritable)) {
            final StoreHeader header = StoreHeader.read(path, channel, 0, FileKind.INDEX);
            store.checkSameStore(path, header);
            final long places = header.parameter();
            if (header.number() != generation
                    || places < MIN_PLACES
                    || places > MAX_PLACES
                    || Long.bitCount(places) != 1) {
                throw new StoreException(
                        path, "has generation " + header.number() + " and " + places + " places, which is invalid");
            }
            if (channel.size() != length(places)) {
                throw new DamagedHeaderException(path, "has " + channel.size() + " bytes instead of " + length(places));
            }
            return new SlotIndex(path, channel, header, segments, isWritable);
        }
    }

    long generation() {
        return generation;
    }

    /** Returns whether the table has a file, so that readers and the next open can use it. */
    boolean isInFile() {
        return isInFile;
    }

    long places() {
        return mask + 1;
    }

    long bytes() {
        return memory.byteSize();
    }

    /**
     * Finds the slot of a frame.
     *
     * @param digest absolute address of the 32-byte digest.
     * @return the slot, ≥ 0, or {@link #ABSENT}.
     */
    long find(final long digest) {
        final long places = this.places;
        final long mask = this.mask;
        final long fingerprint = fingerprint(digest);
        final long home = home(digest);
        long place = home;
        do {
            final long entry = OffHeap.getU64(places + place * Long.BYTES);
            if (entry == 0) {
                return ABSENT;
            }
            final long slot = entry & SLOT_MASK;
            if ((entry & ~SLOT_MASK) == fingerprint && slot != TAKEN_OUT && slot != 0) {
                VarHandle.acquireFence();
                if (Digests.same(digest, segments.digest(slot - 1))) {
                    return slot - 1;
                }
            }
            place = place + 1 & mask;
        } while (place != home); // a damaged table may have no empty place
        return ABSENT;
    }

    /** Returns whether the table has space for this many more entries. */
    boolean hasRoom(final int count) {
        return used + count <= (mask + 1) / 4 * 3;
    }

    /** Adds an entry. The digest must be new, and frame, digest and receipt must be in the slot already. */
    void add(final long digest, final long slot) {
        final long places = this.places;
        long place = home(digest);
        while (OffHeap.getU64(places + place * Long.BYTES) != 0) {
            place = place + 1 & mask;
        }
        used++;
        VarHandle.releaseFence();
        OffHeap.putU64(places + place * Long.BYTES, fingerprint(digest) | slot + 1);
    }

    /** Removes an entry. */
    void remove(final long digest, final long slot) {
        final long sought = fingerprint(digest) | slot + 1;
        for (long place = home(digest); ; place = place + 1 & mask) {
            final long entry = OffHeap.getU64(places + place * Long.BYTES);
            if (entry == 0) {
                return;
            }
            if (entry == sought) {
                OffHeap.putU64(places + place * Long.BYTES, entry | TAKEN_OUT);
                return;
            }
        }
    }

    /** Adds all entries of this table to an empty one. */
    void copyTo(final SlotIndex other) {
        for (long place = 0; place <= mask; place++) {
            final long slot = OffHeap.getU64(places + place * Long.BYTES) & SLOT_MASK;
            if (slot != 0 && slot != TAKEN_OUT) {
                other.add(segments.digest(slot - 1), slot - 1);
            }
        }
    }

    /**
     * Returns the slots of all entries. The frames in these slots are readable. Entries that are added or removed
     * during the call may be missing or included.
     */
    BitSet slots() {
        final BitSet slots = new BitSet();
        for (long place = 0; place <= mask; place++) {
            final long slot = OffHeap.getU64(places + place * Long.BYTES) & SLOT_MASK;
            if (slot != 0 && slot <= Integer.MAX_VALUE) { // neither removed nor damaged
                slots.set((int) slot - 1);
            }
        }
        VarHandle.acquireFence();
        return slots;
    }

    /**
     * Counts the places in use, including removed entries. Call this after a table was opened and before anything is
     * added.
     */
    void countUsed() {
        used = 0;
        for (long place = 0; place <= mask; place++) {
            if (OffHeap.getU64(places + place * Long.BYTES) != 0) {
                used++;
            }
        }
    }

    /**
     * Computes the CRC32C of the whole file from copies. The JDK's checksum is native code, which must not read a
     * mapped file that another process can truncate.
     */
    int checksum() {
        final CRC32C crc = new CRC32C();
        try (Arena confined = Arena.ofConfined()) {
            final MemorySegment copy = confined.allocate(CHECKSUM_RUN);
            for (long at = 0; at < memory.byteSize(); at += CHECKSUM_RUN) {
                final long length = Math.min(CHECKSUM_RUN, memory.byteSize() - at);
                OffHeap.copyMapped(memory.address() + at, copy.address(), length);
                crc.update(copy.asSlice(0, length).asByteBuffer());
            }
        }
        return (int) crc.getValue();
    }

    void force(final StoreFiles files) throws IOException {
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            files.force(path, channel);
        }
    }

    void delete() throws IOException {
        Files.deleteIfExists(path);
    }

    private long home(final long digest) {
        return OffHeap.getU64(digest) * multiplier >>> shift;
    }

    private static long fingerprint(final long digest) {
        return OffHeap.getU64(digest + 8) << SLOT_BITS;
    }

    @Override
    public void close() {
        arena.close();
    }
}
