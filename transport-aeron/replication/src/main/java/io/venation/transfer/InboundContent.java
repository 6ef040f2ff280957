package io.venation.transfer;

import io.venation.aeron.FrameBlock;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.receipt.Digest;
import java.io.IOException;
import org.agrona.DirectBuffer;

/** Receives the content of a transfer in the form that this receiver stores. One thread: the receiving agent. */
interface InboundContent extends AutoCloseable {
    /** Returns whether a message can be read now. Frames of earlier messages must arrive first. */
    boolean isReadyFor(int templateId);

    /** Returns whether no message can be read because the disk of this host is busy. */
    boolean isWaitingForDisk();

    void onMessage(MessageHeaderDecoder header, DirectBuffer buffer, int offset) throws IOException;

    /**
     * Returns the number of frames that must arrive next, at most a batch. Throws if earlier data could not be written.
     */
    int expectedFrames();

    /**
     * Stores verified frames from the term buffer.
     *
     * @param block at most {@link #expectedFrames} frames.
     * @return null, or the reason for a rejection.
     */
    String put(FrameBlock block) throws IOException;

    /** Does work that needs neither messages nor frames. Returns its amount. */
    default int doWork() throws IOException {
        return 0;
    }

    /** Returns the number of files that were not read, because an earlier transfer has verified them. */
    default long unchangedCount() {
        return 0;
    }

    /** Continues the message about a rejected frame. */
    String afterRejection();

    /** Returns whether the last message has arrived. {@link #finish} then needs no sender. */
    boolean isEnded();

    /** Runs the next step after the last message. Returns whether all data is durable. */
    boolean finish() throws IOException;

    /** Returns whether {@link #finish} has work to do, as opposed to waiting for the disk. */
    boolean isBusy();

    /** Describes an error of the file or store that was being written. */
    String describe(IOException error);

    long byteCount();

    long fileCount();

    /** Returns the number of received files that the target could not take. {@link #fileCount} omits them. */
    default long droppedCount() {
        return 0;
    }

    /** Returns the total length of the dropped files. */
    default long droppedBytes() {
        return 0;
    }

    /** Returns the number of directories on which the system has not set sticky or setgid. */
    default long refusedModeCount() {
        return 0;
    }

    /** Returns the number of frames that were offered and not needed. */
    long sharedCount();

    /** Returns the root of a received object, or null if files were received. */
    Digest root();

    @Override
    void close();
}
