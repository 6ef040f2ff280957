package io.venation.session;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.venation.file.internal.RawPath;
import io.venation.hashing.Blake3;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.MessageHeaderEncoder;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * Writes a control or reply stream. It encodes one message at a time, appends the running digest, and offers the
 * message until Aeron accepts it.
 *
 * <p>Format: SBE message header, body, then {@code d_k = BLAKE3(d_{k-1} ‖ header ‖ body)} with {@code d_0} = 32 zero
 * bytes. One thread.
 */
public final class ControlWriter implements AutoCloseable {
    /** Longest control message: two paths, fixed fields, digest. */
    public static final int MESSAGE_LIMIT = 2 * RawPath.LENGTH_LIMIT + 512;

    static final int DIGEST_LENGTH = 32;

    private final ExclusivePublication publication;
    private final Blake3 hasher;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[MESSAGE_LIMIT]);
    private final byte[] digest = new byte[DIGEST_LENGTH];
    private MessageEncoderFlyweight open;
    private int pendingLength;
    private boolean hasSent;
    private long byteCount;

    public ControlWriter(final ExclusivePublication publication, final FrameKernels kernels) {
        this.publication = publication;
        this.hasher = Blake3.hasher(kernels);
    }

    /**
     * Starts a message. The caller sets its fields, then calls {@link #end()}.
     *
     * @param encoder of the message.
     * @return the encoder, positioned after the header.
     */
    public <T extends MessageEncoderFlyweight> T begin(final T encoder) {
        if (pendingLength != 0) {
            throw new IllegalStateException("pendingLength=" + pendingLength + ": flush the last message first");
        }
        header.wrap(buffer, 0)
                .blockLength(encoder.sbeBlockLength())
                .templateId(encoder.sbeTemplateId())
                .schemaId(encoder.sbeSchemaId())
                .version(encoder.sbeSchemaVersion());
        encoder.wrap(buffer, MessageHeaderEncoder.ENCODED_LENGTH);
        open = encoder;
        return encoder;
    }

    /** Appends the digest. {@link #flush()} sends the message. */
    public void end() {
        final int length = MessageHeaderEncoder.ENCODED_LENGTH + open.encodedLength();
        hasher.reset();
        hasher.update(digest, 0, DIGEST_LENGTH);
        hasher.update(buffer.byteArray(), 0, length);
        hasher.digest(digest, 0, DIGEST_LENGTH);
        buffer.putBytes(length, digest);
        pendingLength = length + DIGEST_LENGTH;
        byteCount += pendingLength;
    }

    /** Returns the number of bytes of all messages, including a message that is not sent yet. */
    public long byteCount() {
        return byteCount;
    }

    /**
     * Offers the waiting message.
     *
     * @return 1 if no message waits any more, 0 if back-pressured, or Aeron's negative code if the stream has ended.
     */
    public int flush() {
        if (pendingLength > 0) {
            long result = publication.offer(buffer, 0, pendingLength);
            if (result == Publication.ADMIN_ACTION) { // a term has ended, and no signal follows
                result = publication.offer(buffer, 0, pendingLength);
            }
            if (result < 0) {
                final boolean again = result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION;
                return again ? 0 : (int) result;
            }
            pendingLength = 0;
            hasSent = true;
        }
        return 1;
    }

    /** Returns whether a message has left since the last call. */
    boolean takeSent() {
        final boolean result = hasSent;
        hasSent = false;
        return result;
    }

    /** Returns the Aeron session of the stream. */
    int sessionId() {
        return publication.sessionId();
    }

    public boolean isConnected() {
        return publication.isConnected();
    }

    @Override
    public void close() {
        CloseHelper.close(publication);
    }
}
