package io.venation.file.internal.target;

import io.venation.file.internal.EntryState;
import io.venation.file.internal.Fingerprint;
import io.venation.file.internal.PathBytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.agrona.BitUtil;
import org.agrona.collections.Long2LongHashMap;

/**
 * Records from which state of its source each file of a copy was verified, and the state of the copy at that time. It is a cache: if it is
 * missing, damaged or cannot be written, the files are verified again.
 *
 * <pre>
 *   "VENIDX01" | seed u64 | count i32 | count × (path u64, stamp XOR state u64) | CRC-32C u32      big-endian
 * </pre>
 *
 * <p>Path, stamp and state are {@link Fingerprint}s with the random seed. One thread.
 */
public final class TargetIndex {
    private static final long MAGIC = 0x56454e4944583031L;
    private static final int FIXED_LENGTH = 24;
    private static final int ENTRY_LENGTH = 16;
    private static final float LOAD_FACTOR = 0.65f;
    private static final Duration UNUSED_LIMIT = Duration.ofDays(90);

    private final Path file;
    private final Long2LongHashMap current = new Long2LongHashMap(0);
    private Long2LongHashMap previous = new Long2LongHashMap(0);
    private long seed = new SecureRandom().nextLong();
    private boolean isChanged;
    private boolean isLoaded;

    /** Reads the index of one source's copy at an absolute path. The file has a name that a {@code FileTreeWalk} skips. */
    TargetIndex(final TargetSettings options, final Path copy) {
        final long id = Fingerprint.of(Fingerprint.of(0, options.source), PathBytes.bytes(copy));
        file = options.indexDirectory.resolve(PathBytes.PREFIX + HexFormat.of().toHexDigits(id) + "-index");
        try {
            load(options.indexHeap);
        } catch (final IOException _) {
            // the index starts empty
        }
    }

    /** Returns the directory for the indexes of this user, or null if the user has no home. */
    public static Path defaultDirectory() {
        final String cache = System.getenv("XDG_CACHE_HOME");
        final String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        final String base = cache != null && cache.startsWith("/") ? cache : home + "/.cache";
        return base.startsWith("/") ? Path.of(base, "venation", "copies") : null;
    }

    private void load(final LongPredicate heap) throws IOException {
        final CRC32C checksum = new CRC32C();
        try (DataInputStream in = new DataInputStream(
                new CheckedInputStream(new BufferedInputStream(Files.newInputStream(file)), checksum))) {
            final long magic = in.readLong();
            final long storedSeed = in.readLong();
            final int count = in.readInt();
            if (magic != MAGIC || Files.size(file) != FIXED_LENGTH + (long) count * ENTRY_LENGTH) {
                return;
            }
            final int capacity = BitUtil.findNextPositivePowerOfTwo((int) (count / LOAD_FACTOR) + 2);
            if (!heap.test(2L * capacity * ENTRY_LENGTH)) { // the confirmed entries fill a second table
                return;
            }
            // The entries come in the order of their slots. A table that grew meanwhile would take quadratic time.
            final Long2LongHashMap entries = new Long2LongHashMap(capacity, LOAD_FACTOR, 0);
            for (int i = 0; i < count; i++) {
                entries.put(in.readLong(), in.readLong() | 1);
            }
            if ((int) checksum.getValue() == in.readInt()) {
                previous = entries;
                seed = storedSeed;
                isLoaded = true;
            }
        }
    }

    /** Returns whether the last run has left an index that is damaged, unreadable or too large for the heap. */
    boolean isUnusable() {
        return !isLoaded && Files.exists(file);
    }

    private long value(final byte[] stamp, final EntryState state) {
        return (Fingerprint.of(seed, stamp) ^ Fingerprint.of(seed, state)) | 1;
    }

    /** Returns whether the last run has recorded these states. If so, they stay in the index. */
    boolean confirm(final byte[] path, final byte[] stamp, final EntryState state) {
        final long key = Fingerprint.of(seed, path);
        final long value = value(stamp, state);
        if (previous.get(key) != value) {
            return false;
        }
        current.put(key, value);
        return true;
    }

    void put(final byte[] path, final byte[] stamp, final EntryState state) {
        current.put(Fingerprint.of(seed, path), value(stamp, state));
        isChanged = true;
    }

    /** Follows a change that this copy has made. If {@code before} is not the recorded state, the entry matches nothing afterwards. */
    void update(final byte[] path, final EntryState before, final EntryState after) {
        final long key = Fingerprint.of(seed, path);
        if (current.containsKey(key)) {
            current.put(key, (current.get(key) ^ Fingerprint.of(seed, before) ^ Fingerprint.of(seed, after)) | 1);
            isChanged = true;
        }
    }

    /** Returns whether the last run has recorded a path in any state. */
    boolean has(final byte[] path) {
        return previous.containsKey(Fingerprint.of(seed, path));
    }

    /** Keeps a {@link #note} of the last run, and returns its value, or 0 if there is none. */
    long retain(final byte[] path) {
        final long key = Fingerprint.of(seed, path);
        final long value = previous.get(key);
        if (value != 0) {
            current.put(key, value);
        }
        return value;
    }

    /** Records an odd value under a reserved path. */
    void note(final byte[] path, final long value) {
        isChanged |= current.put(Fingerprint.of(seed, path), value) != value;
    }

    boolean isChanged() {
        return isChanged;
    }

    /**
     * Stores the entries of this run, which must be durable. Removes the indexes that were not used for a long time.
     *
     * @param isFinished false keeps the entries that this run has not reached.
     */
    void save(final boolean isFinished) {
        try {
            Files.createDirectories(file.getParent(), DirectoryModes.PRIVATE_DIRECTORY);
            final FileTime modified = Files.getLastModifiedTime(file.getParent());
            if (!isFinished) {
                current.forEachLong((key, _) -> previous.remove(key));
                write(List.of(previous, current));
            } else if (isChanged || current.size() != previous.size()) {
                write(List.of(current));
            } else {
                Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
            }
            final Instant limit = Instant.now().minus(UNUSED_LIMIT);
            try (DirectoryStream<Path> others =
                    Files.newDirectoryStream(file.getParent(), PathBytes.PREFIX + "*-index*")) {
                for (final Path other : others) {
                    if (Files.getLastModifiedTime(other).toInstant().isBefore(limit)) {
                        Files.deleteIfExists(other);
                    }
                }
            }
            Files.setLastModifiedTime(file.getParent(), modified); // the directory can be part of a source
        } catch (final IOException | DirectoryIteratorException _) {
            // the next run verifies the files again
        }
    }

    private void write(final List<Long2LongHashMap> tables) throws IOException {
        final Path temporary =
                Files.createTempFile(file.getParent(), file.getFileName().toString(), "");
        try {
            final CRC32C checksum = new CRC32C();
            try (DataOutputStream out = new DataOutputStream(
                    new BufferedOutputStream(new CheckedOutputStream(Files.newOutputStream(temporary), checksum)))) {
                out.writeLong(MAGIC);
                out.writeLong(seed);
                out.writeInt(tables.stream().mapToInt(Map::size).sum());
                for (final Long2LongHashMap table : tables) {
                    for (final Map.Entry<Long, Long> entry : table.entrySet()) {
                        out.writeLong(entry.getKey());
                        out.writeLong(entry.getValue());
                    }
                }
                out.flush();
                out.writeInt((int) checksum.getValue());
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
