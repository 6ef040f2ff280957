package io.venation.link.internal.arbiter;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Fields;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The value at the arbiter. A site appears in it as the tags of its directories, one for each stream.
 *
 * @param owner    a directory of the site that renews the record, and to which all streams move; or {@link #NO_OWNER}.
 * @param isPaused whether no site may take over by itself.
 * @param rows     by the names of the streams.
 * @param deleted  the ids of the last 1,024 deleted streams, the oldest first. Each site that has one deletes it too.
 */
public record ArbiterRecord(long owner, boolean isPaused, Map<String, Row> rows, List<UUID> deleted) {
    /** Shows that the owner has stopped, so that a member need not wait for its silence. */
    public static final long NO_OWNER = 0;

    public static final ArbiterRecord EMPTY = new ArbiterRecord(NO_OWNER, false, Map.of(), List.of());

    private static final int DELETED_LIMIT = 1_024;

    /** "VENARBI" and the version. */
    private static final long MAGIC = 0x56454e4152424901L;

    private static final int CONTENT_OFFSET = Long.BYTES + Integer.BYTES;

    /**
     * Describes one stream.
     *
     * @param stream     the last eight bytes of its id. A site that was cut off can have created another stream with this name.
     * @param generation rises with each change of the epoch or the members. It is 0 while the set {@linkplain #isForming forms}.
     * @param epochId    in which the original leads, or will lead as soon as it learns of this row.
     * @param position   each member has had the frames before it.
     * @param members    the in-sync set, which begins with the original.
     */
    public record Row(long stream, long generation, UUID epochId, long position, List<Long> members) {
        public boolean describes(final UUID streamId) {
            return stream == streamId.getLeastSignificantBits();
        }

        /** Returns whether this new stream acknowledges nothing yet, because it waits for the members of the other streams. */
        public boolean isForming() {
            return generation == 0;
        }

        public long original() {
            return members.getFirst();
        }

        public List<Long> without(final long tag) {
            return members.stream().filter(member -> member != tag).toList();
        }
    }

    public ArbiterRecord {
        rows = Collections.unmodifiableMap(new TreeMap<>(rows));
        deleted = List.copyOf(deleted.subList(Math.max(0, deleted.size() - DELETED_LIMIT), deleted.size()));
    }

    public boolean isReleased() {
        return owner == NO_OWNER && !rows.isEmpty();
    }

    /** Returns a value that differs from all others, because it has a random token. So no late request can match it by chance. */
    public byte[] encode(final UUID token) throws IOException {
        final byte[] bytes = Fields.encode(out -> {
            out.writeLong(MAGIC);
            out.writeInt(0);
            Fields.writeId(out, token);
            out.writeLong(owner);
            out.writeBoolean(isPaused);
            out.writeShort(rows.size());
            for (final Map.Entry<String, Row> entry : rows.entrySet()) {
                final Row row = entry.getValue();
                out.writeUTF(entry.getKey());
                out.writeLong(row.stream());
                out.writeLong(row.generation());
                Fields.writeId(out, row.epochId());
                out.writeLong(row.position());
                out.writeByte(row.members().size());
                for (final long member : row.members()) {
                    out.writeLong(member);
                }
            }
            out.writeShort(deleted.size());
            for (final UUID streamId : deleted) {
                Fields.writeId(out, streamId);
            }
        });
        ByteBuffer.wrap(bytes).putInt(Long.BYTES, checksum(bytes));
        return bytes;
    }

    /** Reads a value, and throws if it is damaged, or belongs to another program or a later release. */
    public static ArbiterRecord decode(final byte[] bytes) throws IOException {
        if (bytes.length == 0) {
            return EMPTY;
        }
        final ByteBuffer head = ByteBuffer.wrap(bytes);
        if (bytes.length < CONTENT_OFFSET || head.getLong(0) != MAGIC || head.getInt(Long.BYTES) != checksum(bytes)) {
            throw new IOException(
                    "its key has a value that this release has not written. Choose another path in its URL");
        }
        final DataInputStream in = Fields.decoder(Arrays.copyOfRange(bytes, CONTENT_OFFSET, bytes.length));
        Fields.readId(in);
        final long owner = in.readLong();
        final boolean isPaused = in.readBoolean();
        final Map<String, Row> rows = new TreeMap<>();
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            rows.put(
                    in.readUTF(),
                    new Row(
                            in.readLong(),
                            Fields.readCount(in, Long.MAX_VALUE / 2),
                            Fields.readId(in),
                            Fields.readCount(in, Fields.SEQUENCE_LIMIT),
                            readMembers(in)));
        }
        final List<UUID> deleted = new ArrayList<>();
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            deleted.add(Fields.readId(in));
        }
        return new ArbiterRecord(owner, isPaused, rows, deleted);
    }

    private static List<Long> readMembers(final DataInputStream in) throws IOException {
        final int count = in.readUnsignedByte();
        if (count < 1 || count > JournalControl.PEER_LIMIT + 1) {
            throw new IOException("its record has a set of " + count + " sites");
        }
        final List<Long> members = new ArrayList<>();
        while (members.size() < count) {
            members.add(in.readLong());
        }
        return List.copyOf(members);
    }

    private static int checksum(final byte[] bytes) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes, CONTENT_OFFSET, bytes.length - CONTENT_OFFSET);
        return (int) crc.getValue();
    }
}
