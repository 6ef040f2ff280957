package io.venation.session;

import io.aeron.ControlledFragmentAssembler;
import io.aeron.Image;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.venation.hashing.Blake3;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.session.internal.Images;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads a control or reply stream. It verifies the running digest of each message and passes the messages on in order,
 * one at a time, when the consumer is ready. One thread.
 */
public final class ControlReader {
    /** Receives verified messages. */
    public interface Consumer {
        /**
         * Returns whether the consumer accepts a message now. Otherwise the message stays in the stream.
         *
         * @param header of the message, which is not verified yet.
         * @return true to receive the message.
         */
        boolean isReadyFor(MessageHeaderDecoder header);

        /**
         * Receives a verified message.
         *
         * @param header decoded header.
         * @param buffer contains the message.
         * @param offset of the body.
         * @throws SessionException to end the session.
         */
        void onMessage(MessageHeaderDecoder header, DirectBuffer buffer, int offset);
    }

    private final Image image;
    private final Consumer consumer;
    private final Blake3 hasher;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ControlledFragmentAssembler assembler = new ControlledFragmentAssembler(this::onMessage);
    private final byte[] digest = new byte[ControlWriter.DIGEST_LENGTH];
    private final byte[] message = new byte[ControlWriter.MESSAGE_LIMIT];
    private final UnsafeBuffer messageBuffer = new UnsafeBuffer(0, 0);
    private long messageCount;
    private long byteCount;
    private RuntimeException failure;

    public ControlReader(final Image image, final FrameKernels kernels, final Consumer consumer) {
        this.image = image;
        this.consumer = consumer;
        this.hasher = Blake3.hasher(kernels);
    }

    /**
     * Passes messages on while the consumer accepts them.
     *
     * @param messageLimit largest number of messages.
     * @return work done, in fragments.
     * @throws SessionException if a message fails verification or the consumer rejects it.
     */
    public int poll(final int messageLimit) {
        final int fragments = Images.poll(image, assembler, messageLimit);
        if (failure != null) {
            throw failure;
        }
        return fragments;
    }

    /** Returns the number of bytes of all accepted messages. */
    public long byteCount() {
        return byteCount;
    }

    /** Drops the messages that have arrived. Afterwards, no message can be verified. */
    void discard() {
        image.poll((buffer, offset, length, aeronHeader) -> {}, Integer.MAX_VALUE);
    }

    public boolean isEnded() {
        return image.isClosed() || image.isEndOfStream();
    }

    private ControlledFragmentHandler.Action onMessage(
            final DirectBuffer buffer, final int offset, final int length, final Header aeronHeader) {
        if (failure != null) {
            return ControlledFragmentHandler.Action.BREAK;
        }
        try {
            return take(buffer, offset, length);
        } catch (final IndexOutOfBoundsException | IllegalArgumentException e) { // the decoders throw these
            failure = violation("is malformed: " + e.getMessage());
            failure.initCause(e);
        } catch (final RuntimeException e) { // Aeron would only log the error and continue after the message
            failure = e;
        }
        return ControlledFragmentHandler.Action.BREAK;
    }

    private ControlledFragmentHandler.Action take(final DirectBuffer buffer, final int offset, final int length) {
        final int bodyLength = length - ControlWriter.DIGEST_LENGTH;
        if (bodyLength < MessageHeaderDecoder.ENCODED_LENGTH || length > ControlWriter.MESSAGE_LIMIT) {
            throw violation("has " + length + " bytes, the limit is " + ControlWriter.MESSAGE_LIMIT);
        }
        buffer.getBytes(offset, message, 0, length);
        messageBuffer.wrap(message, 0, bodyLength);
        header.wrap(messageBuffer, 0);
        if (!consumer.isReadyFor(header)) {
            return ControlledFragmentHandler.Action.ABORT;
        }
        hasher.reset();
        hasher.update(digest, 0, digest.length);
        hasher.update(message, 0, bodyLength);
        hasher.digest(digest, 0, digest.length);
        if (!Arrays.equals(digest, 0, digest.length, message, bodyLength, length)) {
            throw violation("does not verify: it was changed, lost or repeated");
        }
        messageCount++;
        byteCount += length;
        consumer.onMessage(header, messageBuffer, MessageHeaderDecoder.ENCODED_LENGTH);
        return ControlledFragmentHandler.Action.CONTINUE;
    }

    private SessionException violation(final String what) {
        return new SessionException(FailureCode.PROTOCOL_VIOLATION, "control message " + messageCount + " " + what);
    }
}
