package io.venation.message.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.OffHeap;
import io.venation.message.MessageHeader;
import io.venation.message.MessageLoss;
import io.venation.receipt.ReceiptFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Unpacks the verified frames of one publisher. It can start at any frame, and then skips the rest of a long message. It delivers
 * nothing of a frame that violates the {@link MessageLayout}.
 *
 * <p>One thread. Allocates nothing except through its pool.
 */
public final class MessageDecoder implements MessageHeader {
    private final int sessionId;
    private final ReassemblyPool pool;
    private final Delivery delivery;
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    private final ReceiptFlyweight receipt = new ReceiptFlyweight();
    /** Offset of the next whole message in the frame; 0 between frames. */
    private int cursor;
    /** Of the next message. */
    private long number;
    /** Whether the next frame must start with {@link #number}. */
    private boolean isContinuous;

    private long firstWanted;
    /** The long message that is being joined, or null. */
    private UnsafeBuffer joined;

    private int joinedLength;
    private int messageLength;
    private long nextSequence;

    /** Creates a decoder. All decoders of a receiver share the pool and the delivery. */
    public MessageDecoder(final int sessionId, final ReassemblyPool pool, final Delivery delivery) {
        this.sessionId = sessionId;
        this.pool = pool;
        this.delivery = delivery;
    }

    /**
     * Delivers the messages that end in a frame.
     *
     * @param address        of the 12,288 bytes of a verified frame.
     * @param receiptAddress of its receipt.
     * @return true if the frame is consumed. Otherwise the poll has ended or the pool has no memory: pass the same frame again later.
     */
    public boolean decode(final long address, final long receiptAddress) {
        if (!delivery.isOpen()) {
            return false;
        }
        frame.wrap(address, LatticeFrame.LENGTH);
        receipt.wrap(receiptAddress);
        if (cursor == 0) {
            if (!MessageLayout.isValid(address)) {
                lose(MessageLoss.NOT_MESSAGES);
                return true;
            }
            if (MessageLayout.firstNumber(address) < number) {
                delivery.lose(sessionId, MessageLoss.REPEATED_FRAME);
                return true;
            }
            if (!beginFrame(address)) {
                return false;
            }
        }
        if (joined != null && joinedLength == messageLength) {
            if (!delivery.isOpen() || !delivery.accept(joined, 0, messageLength, this)) {
                return false;
            }
            release();
            number++;
        }
        return deliverWhole(address);
    }

    private boolean deliverWhole(final long address) {
        final Delivery delivery = this.delivery;
        final int end = MessageLayout.end(address);
        final int maxLength = pool.maxLength();
        while (cursor < end) {
            if (!delivery.isOpen()) {
                return false;
            }
            final int length = OffHeap.getU16(address + cursor);
            final int offset = cursor + MessageLayout.PREFIX_LENGTH;
            if (number >= firstWanted) {
                if (length > maxLength) {
                    delivery.lose(sessionId, MessageLoss.TOO_LONG);
                } else if (!delivery.accept(frame, offset, length, this)) {
                    return false;
                }
            }
            cursor = offset + length;
            number++;
        }
        cursor = 0;
        return true;
    }

    /** Takes the fragment of a frame, if it has one. Returns false if the pool has no memory. */
    private boolean beginFrame(final long address) {
        final boolean isContinuation = MessageLayout.earlierFrames(address) > 0;
        if (isContinuous
                && (MessageLayout.firstNumber(address) != number || (isContinuation && !isNextFragment(address)))) {
            lose(MessageLoss.MISSING_FRAMES);
        }
        if (!isContinuation) {
            release(); // the writer has ended inside a message, and its successor continues
            messageLength = 0;
        }
        number = MessageLayout.firstNumber(address);
        isContinuous = true;
        if (!MessageLayout.hasFragment(address)) {
            cursor = MessageLayout.HEADER_LENGTH;
            return true;
        }
        messageLength = MessageLayout.messageLength(address);
        if (!isContinuation && number >= firstWanted) {
            if (messageLength > pool.maxLength()) {
                delivery.lose(sessionId, MessageLoss.TOO_LONG);
            } else {
                joined = pool.take(messageLength);
                if (joined == null) {
                    return false;
                }
            }
        }
        takeFragment(address);
        return true;
    }

    /** The sequence tells an aborted message from its successor, which has the same number and can have the same length. */
    private boolean isNextFragment(final long address) {
        return receipt.sequence() == nextSequence
                && MessageLayout.messageLength(address) == messageLength
                && MessageLayout.messageOffset(address) == joinedLength;
    }

    private void takeFragment(final long address) {
        final int offset = MessageLayout.messageOffset(address);
        final int length = MessageLayout.fragmentLength(address);
        joinedLength = offset + length;
        nextSequence = receipt.sequence() + 1;
        cursor = MessageLayout.FRAGMENT_OFFSET + length;
        if (joined != null) {
            joined.putBytes(offset, frame, MessageLayout.FRAGMENT_OFFSET, length);
        } else if (joinedLength == messageLength) {
            number++;
        }
    }

    /** Reports a loss between two frames, and drops an unfinished message. The gap that follows is not reported again. */
    public void lose(final MessageLoss loss) {
        release();
        isContinuous = false;
        delivery.lose(sessionId, loss);
    }

    /** Prepares for any frame, and skips the messages below a number from then on. Do not call this method inside {@link #decode}. */
    public void restart(final long firstNumber) {
        release();
        cursor = 0;
        number = 0;
        isContinuous = false;
        firstWanted = firstNumber;
    }

    /** Returns whether the decoder holds the start of a message and waits for the rest. */
    public boolean hasPartial() {
        return joined != null && joinedLength < messageLength;
    }

    private void release() {
        if (joined != null) {
            pool.giveBack(joined);
            joined = null;
        }
    }

    @Override
    public int sessionId() {
        return sessionId;
    }

    /** Outside a handler, returns the number of the next message. */
    @Override
    public long number() {
        return Math.max(number, firstWanted);
    }

    @Override
    public long timeMs() {
        return MessageLayout.timeMs(frame.addressOffset());
    }

    @Override
    public ReceiptFlyweight receipt() {
        return receipt;
    }
}
