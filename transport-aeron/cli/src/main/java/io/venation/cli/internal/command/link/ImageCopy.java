package io.venation.cli.internal.command.link;

import io.aeron.Image;
import io.aeron.logbuffer.BlockHandler;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Amount;
import io.venation.link.LinkMessageWriter;
import io.venation.link.internal.write.SessionMark;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies the messages of one Aeron image to a journal, in batches.
 *
 * <p>It reads ahead of the subscriber position, and advances that position only after the journal has the batch. So Aeron still has
 * the messages that a killed bridge has not written, and a slow disk holds the publisher back.
 *
 * <p>One thread. Allocates only for a message that is longer than all before it.
 */
final class ImageCopy {
    private static final int BATCH_LENGTH = 1 << 20;
    private static final int NO_MESSAGE = -1;
    private static final long UNFINISHED_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final BlockHandler DISCARD = (_, _, _, _, _) -> {};

    private final Image image;
    private final boolean usesNetwork;
    private final SessionMark mark;
    private final SessionFile sessions;
    private final MessageWriting journal;
    private final GapReporter gaps;
    private final UnsafeBuffer term = new UnsafeBuffer();
    private final ControlledFragmentHandler termFinder = this::onFirstFragment;
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private int messageLength = NO_MESSAGE;
    /** The position at which {@link #term} starts, or -1. */
    private long termPosition = -1;
    /** Of the next fragment. */
    private long readPosition;
    /** All before this position is offered to the journal, or reported as a gap. */
    private long takenPosition;
    /** Messages after {@link #takenPosition} that an earlier bridge has written. */
    private long skipCount;

    private boolean hasBatch;
    private long releasedNs;

    ImageCopy(
            final Image image,
            final boolean usesNetwork,
            final SessionMark mark,
            final SessionFile sessions,
            final MessageWriting journal,
            final GapReporter gaps)
            throws IOException {
        this.image = image;
        this.usesNetwork = usesNetwork;
        this.mark = mark;
        this.sessions = sessions;
        this.journal = journal;
        this.gaps = gaps;
        readPosition = image.joinPosition();
        takenPosition = mark.position;
        skipCount = mark.furtherCount;
        final boolean isNew = takenPosition + skipCount == 0;
        if (readPosition > 0 && isNew && sessions.mayLackSessions()) {
            gaps.possibleGap(
                    mark.sessionId,
                    0,
                    journal.next(),
                    "the bridge joined at position " + readPosition
                            + ", and has no record of how much of this session the journal has");
            takenPosition = readPosition;
        } else if (readPosition > takenPosition) {
            reportGap(
                    readPosition,
                    isNew
                            ? "the publisher started before the bridge joined"
                            : "the publisher continued without the bridge");
        }
        storeProgress();
    }

    /** Ends the last batch if the journal has it, and then offers the next one. Returns whether there was progress. */
    boolean copy() throws IOException {
        final long startPosition = readPosition;
        if (!settle() || image.isClosed()) {
            return false;
        }
        if (findTerm() && FrameDescriptor.frameLengthVolatile(term, (int) (readPosition - termPosition)) > 0) {
            mark.batchFirst = journal.next();
            mark.batchEnd = Long.MAX_VALUE;
            sessions.store(mark);
            hasBatch = true;
            try {
                offerBatch();
            } finally {
                mark.batchEnd = journal.next();
                sessions.store(mark);
            }
        } else if (messageLength != NO_MESSAGE && System.nanoTime() - releasedNs >= UNFINISHED_NS) {
            // The driver passes the claim of a dead publisher only if a subscriber has reached it.
            release(readPosition);
        }
        return readPosition != startPosition;
    }

    /** Releases the last batch in Aeron. Returns false if the journal does not have it yet. */
    boolean settle() throws IOException {
        if (hasBatch && journal.writtenCount() >= mark.batchEnd) {
            hasBatch = false;
            mark.journalCount = mark.batchEnd;
            storeProgress();
            // Over UDP, the rest of a message may not arrive before its start is released.
            release(usesNetwork ? readPosition : Math.min(readPosition, takenPosition));
        }
        return !hasBatch;
    }

    private void release(final long end) {
        int released = 1;
        while (released > 0 && image.position() < end) {
            released = image.blockPoll(DISCARD, (int) (end - image.position()));
        }
        releasedNs = System.nanoTime();
    }

    private void storeProgress() throws IOException {
        mark.position = takenPosition;
        mark.furtherCount = skipCount;
        mark.batchFirst = mark.batchEnd;
        sessions.store(mark);
    }

    /** A poll that aborts shows the buffer of the term, and consumes only padding. */
    private boolean findTerm() throws IOException {
        if (termPosition < 0 || readPosition - termPosition >= term.capacity()) {
            dropUnfinished(readPosition); // no message spans two terms
            termPosition = -1;
            image.controlledPoll(termFinder, 1);
            if (image.position() > readPosition) {
                readPosition = image.position();
                takenPosition = Math.max(takenPosition, readPosition);
                storeProgress();
            }
        }
        return termPosition >= 0;
    }

    @SuppressWarnings("UnusedVariable") // Aeron's signature
    private ControlledFragmentHandler.Action onFirstFragment(
            final DirectBuffer buffer, final int offset, final int length, final Header header) {
        term.wrap(buffer);
        termPosition = image.position() & -(long) image.termBufferLength();
        return ControlledFragmentHandler.Action.ABORT;
    }

    private void offerBatch() throws IOException {
        final UnsafeBuffer term = this.term;
        final int termId = LogBufferDescriptor.computeTermIdFromPosition(
                termPosition, image.positionBitsToShift(), image.initialTermId());
        final long limit = Math.min(readPosition + BATCH_LENGTH, termPosition + term.capacity());
        while (readPosition < limit) {
            final int offset = (int) (readPosition - termPosition);
            final int length = FrameDescriptor.frameLengthVolatile(term, offset);
            final boolean isPadding = FrameDescriptor.isPaddingFrame(term, offset);
            final int flags = FrameDescriptor.frameFlags(term, offset);
            if (length < DataHeaderFlyweight.HEADER_LENGTH
                    || length > term.capacity() - offset
                    || !isCurrent(offset, termId)) {
                return;
            }
            final long end = readPosition + BitUtil.align(length, FrameDescriptor.FRAME_ALIGNMENT);
            if (isPadding) {
                dropUnfinished(end);
            } else if ((flags & FrameDescriptor.BEGIN_FRAG_FLAG) != 0 && end > takenPosition) {
                dropUnfinished(readPosition);
                messageLength = 0;
            }
            if (messageLength != NO_MESSAGE
                    && !append(offset, length - DataHeaderFlyweight.HEADER_LENGTH, flags, termId)) {
                return;
            }
            readPosition = end;
            if (messageLength == NO_MESSAGE) {
                takenPosition = Math.max(takenPosition, end);
            }
        }
    }

    /** The driver clears and reuses a term under a subscriber that it has dropped, such as a suspended process. */
    private boolean isCurrent(final int offset, final int termId) {
        VarHandle.acquireFence();
        return term.getInt(offset + DataHeaderFlyweight.TERM_ID_FIELD_OFFSET, ByteOrder.LITTLE_ENDIAN) == termId
                && term.getInt(offset + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET, ByteOrder.LITTLE_ENDIAN)
                        == mark.sessionId;
    }

    /** Adds a fragment to the message, and offers the message if it is whole. Returns false if the fragment must be read again. */
    private boolean append(final int offset, final int length, final int flags, final int termId) throws IOException {
        if (length > journal.maxLength() - messageLength) {
            throw new CommandFailure("the message at position " + takenPosition + " of Aeron session " + mark.sessionId
                    + " is longer than " + journal.maxLength()
                    + " bytes. Give a higher --max-length to the writer and its readers");
        }
        message.putBytes(messageLength, term, offset + DataHeaderFlyweight.HEADER_LENGTH, length);
        if (!isCurrent(offset, termId)) {
            return false;
        }
        if ((flags & FrameDescriptor.END_FRAG_FLAG) == 0) {
            messageLength += length;
            return true;
        }
        if (skipCount > 0) {
            skipCount--;
        } else if (journal.offer(message, 0, messageLength + length, LinkMessageWriter.NO_POSITION) < 0) {
            return false;
        }
        messageLength = NO_MESSAGE;
        return true;
    }

    private void dropUnfinished(final long end) {
        if (messageLength > 0) {
            gaps.gap(mark.sessionId, takenPosition, end, journal.next(), "the publisher did not finish a message");
            takenPosition = end;
        }
        messageLength = NO_MESSAGE;
    }

    private void reportGap(final long end, final String cause) {
        gaps.gap(
                mark.sessionId,
                takenPosition,
                end,
                journal.next(),
                cause
                        + (skipCount == 0
                                ? ""
                                : ". The journal has the first " + Amount.messages(skipCount) + " of this range"));
        takenPosition = end;
        skipCount = 0;
    }

    /** Returns whether the last call of {@link #copy} has found nothing to read or to wait for. */
    boolean isIdle() {
        return !hasBatch;
    }

    boolean isClosed() {
        return image.isClosed();
    }

    /**
     * Ends the copy, and reports what is missing of a session that is over.
     *
     * @param mayReturn whether the bridge has left the image, and the session can be there when it subscribes again.
     */
    void leave(final boolean mayReturn) throws IOException {
        mark.isJoined = false;
        if (hasBatch) {
            return; // the next bridge recovers it
        }
        final long end = image.endOfStreamPosition();
        if (takenPosition >= end) {
            mark.state = SessionMark.ENDED;
        } else if (!mayReturn && end != Long.MAX_VALUE) {
            reportGap(end, "the session ended before the bridge had all of it");
            mark.state = SessionMark.ENDED;
        } else if (!mayReturn) {
            gaps.possibleGap(
                    mark.sessionId, takenPosition, journal.next(), "the driver removed the image before its end");
            mark.state = SessionMark.LOST;
        }
        storeProgress();
    }
}
