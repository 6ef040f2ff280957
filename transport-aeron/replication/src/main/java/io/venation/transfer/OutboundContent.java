package io.venation.transfer;

import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.transfer.OfferReplyDecoder;
import io.venation.receipt.Digest;
import java.io.IOException;
import org.agrona.DirectBuffer;

/** Sends the content of a transfer in the form that the receiver stores. One thread: the sending agent. */
interface OutboundContent extends AutoCloseable {
    /** Sends the next part. Returns the work done. */
    int doWork() throws IOException;

    /** Returns whether the last message is written. */
    boolean isSent();

    /** Receives the reply to an offer. */
    void onOfferReply(OfferReplyDecoder message);

    /** Receives the reply to the oldest question about a file. */
    void onFileCheckReply(boolean isInPlace);

    /** Receives any other message. */
    default void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        throw OutboundTransfer.unexpected(header);
    }

    /** Returns the number of files that were not read, because an earlier transfer has verified them. */
    default long unchangedCount() {
        return 0;
    }

    /** Returns whether this session has sent data that need not be sent again after an interruption. */
    boolean hasProgressed();

    /** Returns the file, link or directory that is being read, for error messages, or null. */
    String file();

    /** Returns the bytes of complete files, with those that are in place from an earlier session. */
    long byteCount();

    /** Returns the bytes that were read so far. Any thread. */
    long sentBytes();

    long fileCount();

    /** Returns the number of frames that the receiver already had. */
    long sharedCount();

    /** Returns the root of a sent object, or null if files were sent. */
    Digest root();

    @Override
    void close();
}
