package io.venation.link.internal.peer;

import io.venation.journal.internal.Fields;
import io.venation.link.internal.Trust;
import io.venation.link.internal.wire.SiteFacts;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * The content of the files {@code site-0} and {@code site-1}. Each names its own inode and birth time, and the inode of the state file
 * with its number. So the files of a copied or restored directory are intact, but not <i>bound</i>.
 *
 * <pre>
 *   | "VENSELF" | version | CRC32C u32 | binding: 3 × i64 | commit i64 | stream id | facts | original
 * </pre>
 *
 * @param commit   rises with each change.
 * @param original what this site has learned of the original from its sources.
 */
record SiteFile(long commit, UUID streamId, SiteFacts facts, Original original, boolean isBound) {
    private static final long MAGIC = 0x56454e53454c4601L;
    private static final int BINDING_OFFSET = 12;
    private static final int CONTENT_OFFSET = BINDING_OFFSET + 3 * Long.BYTES;
    private static final int LENGTH_LIMIT = 4_096;

    /** Names the original of an epoch or, at a site that has followed only copies, one site that is not the original. */
    record Original(UUID epochId, String name, long key, boolean isThatSite) {
        static final Original NONE = new Original(SiteFacts.NO_ID, "", Trust.NO_KEY, false);
    }

    static Path path(final Path directory, final int index) {
        return directory.resolve("site-" + index);
    }

    /** Returns null if the file is missing or damaged. */
    static SiteFile read(final Path directory, final int index) throws IOException {
        final Path path = path(directory, index);
        final ByteBuffer buffer = ByteBuffer.allocate(LENGTH_LIMIT);
        try (FileChannel file = StoreFiles.open(path, StandardOpenOption.READ)) {
            StoreFiles.read(file, buffer, 0);
        } catch (final NoSuchFileException _) {
            return null;
        }
        final byte[] bytes = new byte[buffer.position()];
        buffer.get(0, bytes);
        if (bytes.length < CONTENT_OFFSET || buffer.getInt(Long.BYTES) != checksum(bytes)) {
            return null;
        }
        if (buffer.getLong(0) != MAGIC) {
            throw new StoreException(path, "has version " + bytes[Long.BYTES - 1] + ". Use a later release");
        }
        final DataInputStream in = Fields.decoder(Arrays.copyOfRange(bytes, CONTENT_OFFSET, bytes.length));
        return new SiteFile(
                in.readLong(),
                Fields.readId(in),
                SiteFacts.read(in),
                new Original(Fields.readId(in), in.readUTF(), in.readLong(), in.readBoolean()),
                Arrays.equals(binding(path, index), Arrays.copyOfRange(bytes, BINDING_OFFSET, CONTENT_OFFSET)));
    }

    /** Replaces one file durably. */
    void write(final Path directory, final int index) throws IOException {
        final Path pending = directory.resolve("site.new");
        Files.deleteIfExists(pending);
        try (FileChannel file = StoreFiles.open(pending, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            final FileTime birth = birth(pending);
            final byte[] binding = binding(pending, index);
            final byte[] bytes = Fields.encode(out -> {
                out.writeLong(MAGIC);
                out.writeInt(0);
                out.write(binding);
                out.writeLong(commit);
                Fields.writeId(out, streamId);
                facts.write(out);
                Fields.writeId(out, original.epochId());
                out.writeUTF(original.name());
                out.writeLong(original.key());
                out.writeBoolean(original.isThatSite());
            });
            StoreFiles.write(file, ByteBuffer.wrap(bytes).putInt(Long.BYTES, checksum(bytes)), 0);
            if (!birth(pending).equals(birth)) { // a file system without birth times reports the last write instead
                Files.setLastModifiedTime(pending, birth);
            }
            StoreFiles.PLAIN.force(pending, file);
        }
        Files.move(pending, path(directory, index), StandardCopyOption.ATOMIC_MOVE);
        StoreFiles.PLAIN.forceDirectory(directory);
    }

    private static byte[] binding(final Path file, final int index) throws IOException {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(inode(file))
                .putLong(birth(file).to(TimeUnit.NANOSECONDS))
                .putLong(inode(file.resolveSibling("state-" + index)))
                .array();
    }

    private static FileTime birth(final Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).creationTime();
    }

    /** The key of a file also has the number of its device, which can change with each boot. */
    private static long inode(final Path file) throws IOException {
        try {
            return (Long) Files.getAttribute(file, "unix:ino");
        } catch (final NoSuchFileException _) {
            return 0;
        }
    }

    private static int checksum(final byte[] bytes) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes, 0, Long.BYTES);
        crc.update(bytes, BINDING_OFFSET, bytes.length - BINDING_OFFSET);
        return (int) crc.getValue();
    }
}
