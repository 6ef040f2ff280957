package io.venation.link.internal.arbiter;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Fields;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The value at the arbiter. Its length does not depend on the streams, because it describes only their list. A site appears in it as the tag
 * of its directory of that list.
 *
 * @param isPaused   whether no site may take over by itself.
 * @param isReleased whether the original has stopped, so that a member need not wait for its silence.
 * @param row        null if no site is recorded.
 * @param former     null unless the record is of version 1. It has no row then.
 */
public record ArbiterRecord(boolean isPaused, boolean isReleased, Row row, FormerRecord former) {
    public static final ArbiterRecord EMPTY = new ArbiterRecord(false, false, null, null);

    /** "VENARBI", before the version. */
    private static final long MAGIC = 0x56454e4152424900L;

    private static final int VERSION = 2;
    private static final int CONTENT_OFFSET = Long.BYTES + Integer.BYTES;

    /**
     * Describes the group of the streams.
     *
     * @param link       the id of their list.
     * @param generation rises with each change of the epoch or the members.
     * @param epochId    of the list, in which the original leads, or will lead as soon as it learns of this row.
     * @param position   each member has had the frames of the list before it, and none takes over without them.
     * @param members    the in-sync set, which begins with the original.
     */
    public record Row(UUID link, long generation, UUID epochId, long position, List<Long> members) {
        public long original() {
            return members.getFirst();
        }

        public List<Long> without(final long tag) {
            return members.stream().filter(member -> member != tag).toList();
        }

        private void write(final DataOutput out) throws IOException {
            Fields.writeId(out, link);
            out.writeLong(generation);
            Fields.writeId(out, epochId);
            out.writeLong(position);
            out.writeByte(members.size());
            for (final long member : members) {
                out.writeLong(member);
            }
        }

        private static Row read(final DataInput in) throws IOException {
            final UUID link = Fields.readId(in);
            final long generation = Fields.readCount(in, Long.MAX_VALUE / 2);
            final UUID epochId = Fields.readId(in);
            final long position = Fields.readCount(in, Fields.SEQUENCE_LIMIT);
            final int count = in.readUnsignedByte();
            if (count < 1 || count > JournalControl.PEER_LIMIT + 1) {
                throw new IOException("its record has a set of " + count + " sites");
            }
            final List<Long> members = new ArrayList<>();
            while (members.size() < count) {
                members.add(in.readLong());
            }
            return new Row(link, generation, epochId, position, List.copyOf(members));
        }
    }

    /** Returns whether it describes no link. */
    public boolean isEmpty() {
        return row == null && former == null;
    }

    /** Returns the record with another row, which can be null. Only the pause stays. */
    public ArbiterRecord with(final Row next) {
        return new ArbiterRecord(isPaused, false, next, null);
    }

    /** Returns a value that differs from all others, because it has a random token. So no late request can match it by chance. */
    public byte[] encode(final UUID token, final long cluster) throws IOException {
        final byte[] bytes = Fields.encode(out -> {
            out.writeLong(MAGIC + (former == null ? VERSION : FormerRecord.VERSION));
            out.writeInt(0);
            Fields.writeId(out, token);
            if (former != null) {
                former.write(out, isPaused);
                return;
            }
            out.writeLong(cluster);
            out.writeBoolean(isPaused);
            out.writeBoolean(isReleased);
            if (Fields.writePresence(out, row)) {
                row.write(out);
            }
        });
        ByteBuffer.wrap(bytes).putInt(Long.BYTES, checksum(bytes));
        return bytes;
    }

    /**
     * Reads a value, and throws if it is damaged, or belongs to another program or a later release. A value that was written to another
     * cluster comes from a backup, so its row does not count.
     */
    public static ArbiterRecord decode(final byte[] bytes, final long cluster) throws IOException {
        if (bytes.length == 0) {
            return EMPTY;
        }
        final ByteBuffer head = ByteBuffer.wrap(bytes);
        final long version = bytes.length < CONTENT_OFFSET ? 0 : head.getLong(0) - MAGIC;
        if ((version != VERSION && version != FormerRecord.VERSION) || head.getInt(Long.BYTES) != checksum(bytes)) {
            throw new IOException(
                    "its key has a value that this release has not written. Choose another path in its URL");
        }
        final DataInputStream in = Fields.decoder(Arrays.copyOfRange(bytes, CONTENT_OFFSET, bytes.length));
        Fields.readId(in);
        if (version == FormerRecord.VERSION) {
            final FormerRecord former = FormerRecord.read(in);
            return new ArbiterRecord(former.isPaused(), false, null, former);
        }
        final boolean isOwn = in.readLong() == cluster;
        final ArbiterRecord record =
                new ArbiterRecord(in.readBoolean(), in.readBoolean(), in.readBoolean() ? Row.read(in) : null, null);
        return isOwn ? record : record.with(null);
    }

    private static int checksum(final byte[] bytes) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes, CONTENT_OFFSET, bytes.length - CONTENT_OFFSET);
        return (int) crc.getValue();
    }
}
