package io.venation.log;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Names a place between two messages of a log, at all its sites. After a failover, other messages can have the same numbers. So a position
 * also has the epoch in which it was reached, and a {@link Cursor} notices if the messages before it are gone.
 *
 * <p>Store it with the application's snapshot, as its {@linkplain #toString() text} or its {@linkplain #toBytes() bytes}. Both have a
 * checksum. Immutable.
 */
public final class Position {
    /** The position of message 0 in each log. */
    public static final Position START = new Position(0, 0, 0, new UUID(0, 0));

    private static final int VERSION = 1;
    private static final int LENGTH = 45;
    private static final int CHECKSUM_OFFSET = LENGTH - Integer.BYTES;
    private static final Pattern TEXT = Pattern.compile("(\\d{1,19})\\.([\\w-]{50})");

    private final long number;
    /** The upper half of the stream's id. */
    private final long stream;

    private final long epochNumber;
    private final UUID epochId;

    private Position(final long number, final long stream, final long epochNumber, final UUID epochId) {
        this.number = number;
        this.stream = stream;
        this.epochNumber = epochNumber;
        this.epochId = epochId;
    }

    /** Returns a position in the present epoch of a site. */
    static Position of(final SiteState state, final long number) {
        return new Position(
                number, streamOf(state), state.epoch().number(), state.epoch().id());
    }

    private static long streamOf(final SiteState state) {
        return state.header.streamId().getMostSignificantBits();
    }

    /**
     * Decodes the result of {@link #toBytes()}.
     *
     * @throws IllegalArgumentException if the bytes are damaged, or of a later version.
     */
    public static Position of(final byte[] bytes) {
        final Position position = decode(bytes);
        if (position == null) {
            throw invalid(bytes.length + " bytes");
        }
        return position;
    }

    /**
     * Decodes the result of {@link #toString()}. It ignores white space around the text.
     *
     * @throws IllegalArgumentException if the text is damaged, or of a later version.
     */
    public static Position parse(final String text) {
        final String bare = text.replace('\uFEFF', ' ').strip();
        final Matcher parts = TEXT.matcher(bare);
        final Position position = !parts.matches()
                ? null
                : decode(newBuffer()
                        .putLong(Long.parseUnsignedLong(parts.group(1)))
                        .put(Base64.getUrlDecoder().decode(parts.group(2)))
                        .array());
        if (position == null) {
            throw invalid("'" + PrintableText.of(bare.substring(0, Math.min(bare.length(), 2 * LENGTH))) + "'");
        }
        return position;
    }

    private static IllegalArgumentException invalid(final String value) {
        return new IllegalArgumentException(
                "position=" + value + ": is no position of a log. It is damaged, or a later version has written it");
    }

    private static Position decode(final byte[] bytes) {
        final ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        if (bytes.length != LENGTH || buffer.getInt(CHECKSUM_OFFSET) != checksum(bytes)) {
            return null;
        }
        final long number = buffer.getLong();
        return number < 0 || buffer.get() != VERSION
                ? null
                : new Position(
                        number, buffer.getLong(), buffer.getLong(), new UUID(buffer.getLong(), buffer.getLong()));
    }

    private static ByteBuffer newBuffer() {
        return ByteBuffer.allocate(LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int checksum(final byte[] bytes) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes, 0, CHECKSUM_OFFSET);
        return (int) crc.getValue();
    }

    /** Returns the number of the message that follows this position. */
    public long number() {
        return number;
    }

    /** Returns the number of the epoch in which the position was reached. Each promotion begins a new one. */
    public long epoch() {
        return epochNumber;
    }

    /** Returns another position of the same epoch. */
    Position at(final long otherNumber) {
        return new Position(otherNumber, stream, epochNumber, epochId);
    }

    boolean isOfStream(final SiteState state) {
        return equals(START) || stream == streamOf(state);
    }

    boolean isInEpoch(final SiteState state) {
        return epochId.equals(state.epoch().id());
    }

    /** Returns the first number at which a site can have other messages than this epoch had, or -1 if the site does not know the epoch. */
    long forkAt(final SiteState state) {
        if (number == 0 || isInEpoch(state)) {
            return Long.MAX_VALUE;
        }
        if (state.departures.containsKey(epochId)) {
            return state.departures.get(epochId).firstNumber();
        }
        final List<StreamEpoch> later = state.lineage.epochs().stream()
                .dropWhile(epoch -> !epoch.parent().equals(epochId) || epoch.number() == 0)
                .toList();
        return later.stream().mapToLong(StreamEpoch::firstNumber).min().orElse(-1);
    }

    /** Returns 45 bytes for {@link #of(byte[])}. */
    public byte[] toBytes() {
        final byte[] bytes = new byte[LENGTH];
        final ByteBuffer buffer = ByteBuffer.wrap(bytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(number)
                .put((byte) VERSION)
                .putLong(stream)
                .putLong(epochNumber)
                .putLong(epochId.getMostSignificantBits())
                .putLong(epochId.getLeastSignificantBits());
        buffer.putInt(checksum(bytes));
        return bytes;
    }

    /** Returns a text for {@link #parse}: the number, a dot, and 50 of the characters {@code A-Z a-z 0-9 _ -}. */
    @Override
    public String toString() {
        return number + "."
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(Arrays.copyOfRange(toBytes(), Long.BYTES, LENGTH));
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof Position that
                && number == that.number
                && stream == that.stream
                && epochId.equals(that.epochId);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(number) + epochId.hashCode();
    }
}
