package io.venation.journal.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Accompanies a {@link SharedPosition}.
 *
 * @param name      that the committer has for the consumer.
 * @param text      of the committer.
 * @param createdMs time of the first commit, in ms since 1970.
 * @param usedMs    time of the last one.
 * @param isAwaited whether a commit has created or lowered the position, and the other sites have not confirmed that.
 */
public record CommitNote(String name, String text, long createdMs, long usedMs, boolean isAwaited) {
    /** Bytes of UTF-8. */
    public static final int NAME_LIMIT = 1_024;

    public static final int TEXT_LIMIT = 4_096;

    /** Decides between the notes of two sites that have committed the same position. */
    static final Comparator<CommitNote> LATER =
            Comparator.nullsFirst(Comparator.comparingLong(CommitNote::usedMs).thenComparing(CommitNote::toString));

    public CommitNote {
        if (name.getBytes(UTF_8).length > NAME_LIMIT || text.getBytes(UTF_8).length > TEXT_LIMIT) {
            throw new IllegalArgumentException(
                    "a note can have a name of " + NAME_LIMIT + " bytes, and a text of " + TEXT_LIMIT);
        }
    }

    public CommitNote with(final long nextUsedMs, final boolean nextIsAwaited) {
        return new CommitNote(name, text, createdMs, nextUsedMs, nextIsAwaited);
    }

    private byte[] fields() {
        return Fields.encode(out -> {
            for (final String part : List.of(name, text)) {
                final byte[] bytes = part.getBytes(UTF_8);
                out.writeShort(bytes.length);
                out.write(bytes);
            }
            out.writeLong(createdMs);
            out.writeLong(usedMs);
            out.writeBoolean(isAwaited);
        });
    }

    private int checksum() {
        final CRC32C crc = new CRC32C();
        crc.update(fields());
        return (int) crc.getValue();
    }

    /** Writes a checksum too, because a long note continues outside its page. */
    void write(final DataOutput out) throws IOException {
        out.write(fields());
        out.writeInt(checksum());
    }

    static CommitNote read(final DataInputStream in) throws IOException {
        try {
            final CommitNote note = new CommitNote(
                    new String(in.readNBytes(in.readUnsignedShort()), UTF_8),
                    new String(in.readNBytes(in.readUnsignedShort()), UTF_8),
                    Fields.readCount(in, Long.MAX_VALUE / 4),
                    Fields.readCount(in, Long.MAX_VALUE / 4),
                    in.readBoolean());
            if (in.readInt() != note.checksum()) {
                throw new IOException("the note of a position is damaged");
            }
            return note;
        } catch (final IllegalArgumentException e) {
            throw new IOException(e);
        }
    }
}
