package io.venation.cli.internal.command.link;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Amount;
import io.venation.link.LinkMessageWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ReadableByteChannel;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Splits an input into messages: call {@link #fill}, then {@link #next} until it returns false, and repeat.
 *
 * <pre>
 *   lines    [spaces, decimal position, one of tab, space and colon]  message  line feed
 *   framed   length u32 of the message  [position u64]  message                big-endian
 * </pre>
 *
 * <p>Allocates nothing, except that its buffer grows with the longest message. One thread.
 */
final class MessageInput {
    private static final int READ_LENGTH = 128 << 10;
    /** Bytes before a message. */
    private static final int PREFIX_LIMIT = 64;

    private static final long ONES = 0x0101_0101_0101_0101L;

    private final ReadableByteChannel in;
    private final boolean isFramed;
    private final boolean hasPositions;
    private final int maxLength;
    private final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(READ_LENGTH));
    /** The unused input lies between these offsets. */
    private int start;

    private int end;
    /** Bytes after {@link #start} that contain no line feed. */
    private int scannedLength;

    private boolean hasEnded;
    private long count;
    private int offset;
    private int length;
    private long position = LinkMessageWriter.NO_POSITION;

    MessageInput(
            final ReadableByteChannel in, final boolean isFramed, final boolean hasPositions, final int maxLength) {
        this.in = in;
        this.isFramed = isFramed;
        this.hasPositions = hasPositions;
        this.maxLength = maxLength;
    }

    /** Waits for more input or its end. Returns false if an earlier call has reached the end. */
    boolean fill() throws IOException {
        if (hasEnded) {
            return false;
        }
        final ByteBuffer bytes = buffer.byteBuffer().limit(end).position(start);
        if (start > 0) {
            bytes.compact();
            end -= start;
            start = 0;
        } else if (end == buffer.capacity()) {
            buffer.wrap(ByteBuffer.allocateDirect((int) Math.min(2L * end, maxLength + PREFIX_LIMIT + 1L))
                    .put(bytes));
            BufferUtil.free(bytes);
        }
        final int readLength = in.read(buffer.byteBuffer()
                .limit(Math.min(buffer.capacity(), end + READ_LENGTH))
                .position(end));
        hasEnded = readLength < 0;
        end += Math.max(0, readLength);
        return true;
    }

    /**
     * Moves to the next message. Returns false if it has not arrived completely.
     *
     * @throws CommandFailure as soon as the input is known to be invalid.
     */
    boolean next() {
        final boolean isFound = start < end && (isFramed ? nextFramed() : nextLine());
        count += isFound ? 1 : 0;
        return isFound;
    }

    private boolean nextFramed() {
        if (pendingLength() >= Integer.BYTES) {
            final long announced = Integer.toUnsignedLong(buffer.getInt(start, ByteOrder.BIG_ENDIAN));
            if (announced > maxLength) {
                throw invalid("has the length " + announced + ", and the limit is " + maxLength
                        + ". Write the length big-endian in 4 bytes, or raise --max-length");
            }
            offset = start + Integer.BYTES + (hasPositions ? Long.BYTES : 0);
            length = (int) announced;
            if (length <= end - offset) {
                if (hasPositions) {
                    advanceTo(buffer.getLong(start + Integer.BYTES, ByteOrder.BIG_ENDIAN));
                }
                start = offset + length;
                return true;
            }
        }
        if (hasEnded) {
            throw invalid(
                    "is incomplete: the input ends after " + Amount.of(pendingLength()) + " of it. Write it again");
        }
        return false;
    }

    private boolean nextLine() {
        final int lineEnd = findLineFeed(start + scannedLength);
        scannedLength = lineEnd - start;
        requireLength(scannedLength - (hasPositions ? PREFIX_LIMIT : 0));
        if (lineEnd == end && !hasEnded) {
            return false;
        }
        if (lineEnd == end && hasPositions) { // a replay would skip the complete line
            throw invalid("has no line feed, so it may be incomplete. With --positions, end each line");
        }
        offset = hasPositions ? parsePosition(lineEnd) : start;
        length = lineEnd - offset;
        requireLength(length);
        start = Math.min(end, lineEnd + 1);
        scannedLength = 0;
        return true;
    }

    /** Returns the offset of the next line feed, or {@link #end}. Tests eight bytes at a time. */
    private int findLineFeed(final int from) {
        int index = from;
        for (; index <= end - Long.BYTES; index += Long.BYTES) {
            final long word = buffer.getLong(index, ByteOrder.LITTLE_ENDIAN) ^ (ONES * '\n');
            final long zeroBytes = (word - ONES) & ~word & (ONES << 7);
            if (zeroBytes != 0) {
                return index + Long.numberOfTrailingZeros(zeroBytes) / Byte.SIZE;
            }
        }
        while (index < end && buffer.getByte(index) != '\n') {
            index++;
        }
        return index;
    }

    private void requireLength(final int lineLength) {
        if (lineLength > maxLength) {
            throw invalid("is longer than " + maxLength + " bytes. Split it, or raise --max-length");
        }
    }

    /** Returns the offset of the message. */
    private int parsePosition(final int lineEnd) {
        final int limit = Math.min(lineEnd, start + PREFIX_LIMIT);
        int first = start;
        while (first < limit && buffer.getByte(first) == ' ') {
            first++;
        }
        long value = 0;
        for (int index = first; index < limit; index++) {
            final int character = buffer.getByte(index);
            if (index > first && (character == '\t' || character == ' ' || character == ':')) {
                advanceTo(value);
                return index + 1;
            }
            final int digit = character - '0';
            if (digit < 0 || digit > 9 || value > (Long.MAX_VALUE - digit) / 10) {
                break;
            }
            value = 10 * value + digit;
        }
        throw invalid("has no position. Start it with a decimal number below 2^63, and a tab, a space or a colon");
    }

    private void advanceTo(final long next) {
        if (next < 0) {
            throw invalid("has the position " + Long.toUnsignedString(next) + ". Use big-endian positions below 2^63");
        }
        if (next <= position) {
            throw invalid(
                    "has the position " + next + " after " + position + ". Each position must be higher than the last");
        }
        position = next;
    }

    private CommandFailure invalid(final String problem) {
        return new CommandFailure("standard input: " + (isFramed ? "message " : "line ") + (count + 1) + " " + problem);
    }

    DirectBuffer buffer() {
        return buffer;
    }

    int offset() {
        return offset;
    }

    int length() {
        return length;
    }

    long position() {
        return position;
    }

    /** Returns whether the input has ended before the end of a line or a framed message. */
    boolean isCutOff() {
        return hasEnded && pendingLength() > 0;
    }

    /** Returns the bytes that are read, but not returned as messages. */
    int pendingLength() {
        return end - start;
    }
}
