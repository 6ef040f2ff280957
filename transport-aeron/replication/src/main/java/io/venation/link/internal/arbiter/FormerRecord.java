package io.venation.link.internal.arbiter;

import io.venation.journal.internal.Fields;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A record of version 1, which release 0.3.0 has written. It has a row for each stream, and names the directories of the streams.
 *
 * @param owner   a directory of the site that renews the record, or 0 if that site has stopped.
 * @param rows    by the names of the streams.
 * @param deleted the ids of the deleted streams.
 * @param content the bytes of the rows and of those ids.
 */
public record FormerRecord(
        long owner, boolean isPaused, Map<String, Row> rows, List<UUID> deleted, ByteBuffer content) {
    static final int VERSION = 1;

    /**
     * Describes one stream.
     *
     * @param stream     the last eight bytes of its id.
     * @param generation 0 for a new stream that has acknowledged nothing.
     * @param members    its in-sync set, which begins with the original.
     */
    public record Row(long stream, long generation, UUID epochId, long position, List<Long> members) {}

    static FormerRecord read(final DataInputStream record) throws IOException {
        final long owner = record.readLong();
        final boolean isPaused = record.readBoolean();
        final byte[] content = record.readAllBytes();
        final DataInput in = Fields.decoder(content);
        final Map<String, Row> rows = new TreeMap<>();
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            final String name = in.readUTF();
            final Row row = new Row(in.readLong(), in.readLong(), Fields.readId(in), in.readLong(), new ArrayList<>());
            for (int size = in.readUnsignedByte(); size > 0; size--) {
                row.members().add(in.readLong());
            }
            rows.put(name, row);
        }
        final List<UUID> deleted = new ArrayList<>();
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            deleted.add(Fields.readId(in));
        }
        return new FormerRecord(owner, isPaused, rows, deleted, ByteBuffer.wrap(content));
    }

    /** The operator pauses and resumes the failover during an upgrade too. */
    void write(final DataOutput out, final boolean pauses) throws IOException {
        out.writeLong(owner);
        out.writeBoolean(pauses);
        final byte[] bytes = new byte[content.capacity()];
        content.get(0, bytes);
        out.write(bytes);
    }
}
