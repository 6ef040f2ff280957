package io.venation.file;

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
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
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
final class TargetIndex {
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

    /** Reads the index of the copy at an absolute path. */
    TargetIndex(final Path directory, final Path copy) {
        file = directory.resolve(HexFormat.of().toHexDigits(Fingerprint.of(0, RawPath.bytes(copy))) + ".index");
        try {
            load();
        } catch (final IOException _) {
            // the index starts empty
        }
    }

    /** Returns the directory for the indexes of this user, or null if the user has no home. */
    static Path defaultDirectory() {
        final String cache = System.getenv("XDG_CACHE_HOME");
        final String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        final String base = cache != null && cache.startsWith("/") ? cache : home + "/.cache";
        return base.startsWith("/") ? Path.of(base, "venation", "copies") : null;
    }

    private void load() throws IOException {
        final CRC32C checksum = new CRC32C();
        try (DataInputStream in = new DataInputStream(
                new CheckedInputStream(new BufferedInputStream(Files.newInputStream(file)), checksum))) {
            final long magic = in.readLong();
            final long storedSeed = in.readLong();
            final int count = in.readInt();
            if (magic != MAGIC || Files.size(file) != FIXED_LENGTH + (long) count * ENTRY_LENGTH) {
                return;
            }
            // The entries come in the order of their slots. A table that grew meanwhile would take quadratic time.
            final Long2LongHashMap entries = new Long2LongHashMap((int) (count / LOAD_FACTOR) + 2, LOAD_FACTOR, 0);
            for (int i = 0; i < count; i++) {
                entries.put(in.readLong(), in.readLong() | 1);
            }
            if ((int) checksum.getValue() == in.readInt()) {
                previous = entries;
                seed = storedSeed;
            }
        }
    }

    /** Omits the device, whose number can change at a reboot. */
    private long fingerprint(final EntryState state) {
        final long hash = Fingerprint.add(Fingerprint.add(seed, state.size()), state.inode());
        return add(add(Fingerprint.add(hash, state.mode()), state.modified()), state.changed());
    }

    private static long add(final long hash, final Instant time) {
        return Fingerprint.add(Fingerprint.add(hash, time.getEpochSecond()), time.getNano());
    }

    private long value(final byte[] stamp, final EntryState state) {
        return (Fingerprint.of(seed, stamp) ^ fingerprint(state)) | 1;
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
            current.put(key, (current.get(key) ^ fingerprint(before) ^ fingerprint(after)) | 1);
            isChanged = true;
        }
    }

    /** Stores the entries of this run, which must be durable. Removes the indexes that were not used for a long time. */
    void save() {
        try {
            Files.createDirectories(file.getParent(), TargetFileTree.PRIVATE_DIRECTORY);
            if (isChanged || current.size() != previous.size()) {
                write();
            } else {
                Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
            }
            final Instant limit = Instant.now().minus(UNUSED_LIMIT);
            try (DirectoryStream<Path> others = Files.newDirectoryStream(file.getParent(), "????????????????.index*")) {
                for (final Path other : others) {
                    if (Files.getLastModifiedTime(other).toInstant().isBefore(limit)) {
                        Files.deleteIfExists(other);
                    }
                }
            }
        } catch (final IOException | DirectoryIteratorException _) {
            // the next run verifies the files again
        }
    }

    private void write() throws IOException {
        final Path temporary =
                Files.createTempFile(file.getParent(), file.getFileName().toString(), ".new");
        try {
            final CRC32C checksum = new CRC32C();
            try (DataOutputStream out = new DataOutputStream(
                    new BufferedOutputStream(new CheckedOutputStream(Files.newOutputStream(temporary), checksum)))) {
                out.writeLong(MAGIC);
                out.writeLong(seed);
                out.writeInt(current.size());
                for (final Map.Entry<Long, Long> entry : current.entrySet()) {
                    out.writeLong(entry.getKey());
                    out.writeLong(entry.getValue());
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
