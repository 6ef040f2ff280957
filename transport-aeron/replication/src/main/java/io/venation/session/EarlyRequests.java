package io.venation.session;

import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.session.MessageHeaderEncoder;
import io.venation.internal.codec.session.OpenRequestDecoder;
import io.venation.internal.codec.session.OpenRequestEncoder;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps the copies of {@code OpenRequest} that one client has sent over TLS. A control stream needs a round trip before it carries
 * its first message. With the copy, the server opens its own streams during that time. A session also opens without it.
 *
 * <p>Format: the SBE message, then the Aeron session of the control stream as an int32. Thread-safe.
 */
final class EarlyRequests {
    /** Largest number of copies. Unused ones accumulate, so {@link #add} discards all at this limit. */
    static final int LIMIT = 64;

    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

    private final Int2ObjectHashMap<OpenRequestDecoder> requests = new Int2ObjectHashMap<>();

    /** Returns the message for a control stream. The consumer sets the fields of the request. */
    static byte[] encode(final int controlSessionId, final Consumer<OpenRequestEncoder> fields) {
        final int end = HEADER_LENGTH + OpenRequestEncoder.BLOCK_LENGTH;
        final UnsafeBuffer message = new UnsafeBuffer(new byte[end + Integer.BYTES]);
        fields.accept(new OpenRequestEncoder().wrapAndApplyHeader(message, 0, new MessageHeaderEncoder()));
        message.putInt(end, controlSessionId, ByteOrder.LITTLE_ENDIAN);
        return message.byteArray();
    }

    /**
     * Keeps a message of the client, which has at least a header.
     *
     * @throws IOException if it is not the copy of a request.
     */
    synchronized void add(final DirectBuffer message, final int length) throws IOException {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        final int end = HEADER_LENGTH + header.blockLength();
        if (header.schemaId() != OpenRequestDecoder.SCHEMA_ID
                || header.templateId() != OpenRequestDecoder.TEMPLATE_ID
                || header.blockLength() < OpenRequestDecoder.BLOCK_LENGTH
                || length != end + Integer.BYTES) {
            throw new IOException("the other end sent an unexpected message");
        }
        final UnsafeBuffer block = new UnsafeBuffer(new byte[OpenRequestDecoder.BLOCK_LENGTH]);
        block.putBytes(0, message, HEADER_LENGTH, block.capacity());
        if (requests.size() == LIMIT) {
            requests.clear();
        }
        requests.put(
                message.getInt(end, ByteOrder.LITTLE_ENDIAN),
                new OpenRequestDecoder().wrap(block, 0, block.capacity(), OpenRequestDecoder.SCHEMA_VERSION));
    }

    /** Removes and returns the request of a control stream. Returns null if none has arrived. */
    synchronized OpenRequestDecoder take(final int controlSessionId) {
        return requests.remove(controlSessionId);
    }
}
