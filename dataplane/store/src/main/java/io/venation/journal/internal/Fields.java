package io.venation.journal.internal;

import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Encodes the fields that the state of a site and the messages about it share. Numbers are big-endian. */
public final class Fields {
    /** The name of a segment has 16 digits. */
    public static final long SEQUENCE_LIMIT = 9_999_999_999_999_999L;

    /** Writes fields. */
    @FunctionalInterface
    public interface Content {
        void write(DataOutput out) throws IOException;
    }

    private Fields() {}

    public static byte[] encode(final Content content) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            content.write(new DataOutputStream(bytes));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    public static DataInputStream decoder(final byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    public static void writeId(final DataOutput out, final UUID id) throws IOException {
        out.write(SegmentHeader.bytes(id));
    }

    public static UUID readId(final DataInput in) throws IOException {
        return new UUID(in.readLong(), in.readLong());
    }

    static void writeNames(final DataOutput out, final List<String> names) throws IOException {
        out.writeByte(names.size());
        for (final String name : names) {
            out.writeUTF(name);
        }
    }

    public static List<String> readNames(final DataInput in) throws IOException {
        final List<String> names = new ArrayList<>();
        for (int count = in.readUnsignedByte(); count > 0; count--) {
            names.add(in.readUTF());
        }
        return names;
    }

    static void writeHeader(final DataOutput out, final SegmentHeader header) throws IOException {
        writeId(out, header.streamId());
        out.writeByte(header.suite().toByte());
        out.writeInt(header.segmentFrames());
        writePosition(out, new ChainPosition(header.firstSequence(), header.chainHead()));
    }

    public static SegmentHeader readHeader(final DataInput in) throws IOException {
        return new SegmentHeader(
                readId(in), Suite.ofByte(in.readUnsignedByte()), in.readInt(), in.readLong(), readDigest(in));
    }

    public static void writePosition(final DataOutput out, final ChainPosition position) throws IOException {
        out.writeLong(position.sequence());
        out.write(position.chainHead().toBytes());
    }

    public static ChainPosition readPosition(final DataInput in) throws IOException {
        return new ChainPosition(readCount(in, SEQUENCE_LIMIT), readDigest(in));
    }

    public static Digest readDigest(final DataInput in) throws IOException {
        final byte[] bytes = new byte[ReceiptLayout.DIGEST_LENGTH];
        in.readFully(bytes);
        return Digest.read(bytes, 0);
    }

    /** Reads an i64, and throws unless it is between 0 and a limit. */
    public static long readCount(final DataInput in, final long limit) throws IOException {
        final long count = in.readLong();
        if (count < 0 || count > limit) {
            throw new IOException("the number " + count + " is out of range");
        }
        return count;
    }

    /** Writes whether a value is present, and returns that. */
    public static boolean writePresence(final DataOutput out, final Object value) throws IOException {
        out.writeBoolean(value != null);
        return value != null;
    }
}
