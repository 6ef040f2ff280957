package io.venation.aeron.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.frame.internal.PrintableText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * A message between two ends of encrypted streams, on their TLS connection. Each can be the sender of a stream. All numbers are little-endian.
 *
 * <pre>
 *   0 SBE header: block length 16, type, schema 23, version 1 (u16 each)
 *   8 streamId i32    12 sessionId i32    16 position i64    24 reason, UTF-8 up to the end
 * </pre>
 *
 * @param position up to which the subscription has read, or {@link #NO_IMAGE}.
 * @param reason   continues a sentence that starts with the name of the end that sends it; or empty.
 */
public record StreamNotice(int type, int streamId, int sessionId, long position, String reason) {
    /** Sender: requests to begin an Aeron session with messages. */
    public static final int OPEN_MESSAGES = 1;
    /** Sender: requests to begin an Aeron session with frames. */
    public static final int OPEN_FRAMES = 2;
    /** Sender: requests the position of a session. */
    public static final int QUERY = 3;
    /** Receiver: the session may continue. */
    public static final int ACCEPTED = 4;
    /** Receiver: the stream has no subscription yet. */
    public static final int ABSENT = 5;
    /** Receiver: the session was refused, or has ended at this position. */
    public static final int ENDED = 6;
    /** Either end: all sessions have ended. The end that has connected hangs up. */
    public static final int CLOSED = 7;
    /** Receiver that has connected: has a subscription, which the session id identifies. The position is 0 after its first session. */
    public static final int SUBSCRIBE = 8;
    /** Sender: has refused a subscription, or has given up a session whose data reaches up to this position. */
    public static final int ABANDONED = 9;

    public static final long NO_IMAGE = -1;

    private static final short SCHEMA_ID = 23;
    private static final short VERSION = 1;
    private static final int HEADER_LENGTH = 8;
    private static final short BLOCK_LENGTH = 16;

    /** Returns a message about the same session. */
    public StreamNotice with(final int newType, final long newPosition, final String newReason) {
        return new StreamNotice(newType, streamId, sessionId, newPosition, newReason);
    }

    public byte[] encode() {
        final byte[] text = reason.getBytes(UTF_8);
        final byte[] message = new byte[HEADER_LENGTH + BLOCK_LENGTH + text.length];
        ByteBuffer.wrap(message)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putShort(BLOCK_LENGTH)
                .putShort((short) type)
                .putShort(SCHEMA_ID)
                .putShort(VERSION)
                .putInt(streamId)
                .putInt(sessionId)
                .putLong(position)
                .put(text);
        return message;
    }

    /** Reads a message that has at least a header. */
    public static StreamNotice decode(final DirectBuffer message, final int length) throws IOException {
        final byte[] bytes = new byte[length];
        message.getBytes(0, bytes);
        final ByteBuffer input = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        final int end = HEADER_LENGTH + input.getChar();
        final int type = input.getChar();
        if (input.getShort() != SCHEMA_ID || end < HEADER_LENGTH + BLOCK_LENGTH || end > length) {
            throw new IOException("the other end sent an unexpected message");
        }
        input.position(HEADER_LENGTH);
        return new StreamNotice(
                type,
                input.getInt(),
                input.getInt(),
                input.getLong(),
                PrintableText.of(new String(bytes, end, length - end, UTF_8)));
    }
}
