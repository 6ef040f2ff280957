package io.venation.message.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.message.MessageAttributes;
import io.venation.message.MessageHeader;
import io.venation.message.MessageLoss;
import io.venation.receipt.ReceiptFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Unpacks the verified frames of one publisher. It can start at any frame, and then skips the rest of a long message. It delivers
 * nothing of a frame that violates the {@link MessageLayout}.
 *
 * <p>One thread. Allocates nothing except through its pool and its reader of blocks.
 */
public final class MessageDecoder implements MessageHeader {
    private final int sessionId;
    private final ReassemblyPool pool;
    private final Delivery delivery;
    /** Null if blocks are invalid in this stream. */
    private final BlockReader blocks;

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

    /** Whether the last frame belongs to a block whose start the decoder has seen, and whose messages are not all delivered. */
    private boolean isInBlock;

    private int joinedLength;
    private int messageLength;
    private long nextSequence;
    private boolean wasBlock;

    /** Creates a decoder. All decoders of a receiver share the pool and the delivery. */
    public MessageDecoder(final int sessionId, final ReassemblyPool pool, final Delivery delivery) {
        this(sessionId, pool, delivery, null);
    }

    /** Creates a decoder that also accepts blocks, unless their reader is null. */
    public MessageDecoder(
            final int sessionId, final ReassemblyPool pool, final Delivery delivery, final BlockReader blocks) {
        this.blocks = blocks;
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
            if (!MessageLayout.isValid(address) || (blocks == null && MessageLayout.isBlock(address))) {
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
        if (MessageLayout.isBlock(address)) {
            return deliverBlock(address);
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

    private boolean deliverBlock(final long address) {
        final Delivery delivery = this.delivery;
        final BlockReader blocks = this.blocks;
        final long end = MessageLayout.nextNumber(address);
        for (; number < end; number++) {
            if (!delivery.isOpen()) {
                return false;
            }
            if (number >= firstWanted) {
                if (blocks.length() > blocks.maxLength()) {
                    delivery.lose(sessionId, MessageLoss.TOO_LONG);
                } else if (!delivery.accept(blocks.buffer(), blocks.offset(), blocks.length(), this)) {
                    return false;
                }
            }
            blocks.next();
        }
        isInBlock &= joinedLength < messageLength;
        cursor = 0;
        return true;
    }

    /** After the last fragment, either the block is open, or {@link #number} has passed it. */
    private void takeBlockFragment(final long address, final boolean isContinuation) {
        if (!isContinuation) {
            isInBlock = true;
            if (!blocks.begin(messageLength) && number >= firstWanted) {
                isInBlock = false;
                delivery.lose(sessionId, MessageLoss.TOO_LONG);
            }
        }
        final int offset = passFragment(address);
        if (isInBlock) {
            blocks.add(offset, frame, MessageLayout.FRAGMENT_OFFSET, joinedLength - offset);
        }
        final long end = MessageLayout.nextNumber(address);
        if (end > number && isInBlock && end > firstWanted) {
            final MessageLoss loss = blocks.open(MessageLayout.count(address));
            if (loss == null) {
                return;
            }
            delivery.lose(sessionId, loss);
        }
        number = end;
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
        if (MessageLayout.isBlock(address)) {
            takeBlockFragment(address, isContinuation);
            return true;
        }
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
                && MessageLayout.isBlock(address) == wasBlock
                && MessageLayout.messageLength(address) == messageLength
                && MessageLayout.messageOffset(address) == joinedLength;
    }

    private void takeFragment(final long address) {
        final int offset = passFragment(address);
        if (joined != null) {
            joined.putBytes(offset, frame, MessageLayout.FRAGMENT_OFFSET, joinedLength - offset);
        } else if (joinedLength == messageLength) {
            number++;
        }
    }

    /** Moves to the end of a fragment, and returns its offset in the message or block. */
    private int passFragment(final long address) {
        final int offset = MessageLayout.messageOffset(address);
        final int length = MessageLayout.fragmentLength(address);
        joinedLength = offset + length;
        nextSequence = receipt.sequence() + 1;
        wasBlock = MessageLayout.isBlock(address);
        cursor = MessageLayout.FRAGMENT_OFFSET + length;
        return offset;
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

    /** Returns whether the decoder holds the start of a message or a block, and waits for the rest. */
    public boolean hasPartial() {
        return (joined != null || isInBlock) && joinedLength < messageLength;
    }

    private void release() {
        isInBlock = false;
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

    @Override
    public MessageAttributes attributes() {
        return isBlock() ? blocks.attributes() : MessageAttributes.NONE;
    }

    /** Inside a handler, returns whether annotations directly precede the message. */
    public boolean followsAnnotations() {
        return isBlock() && blocks.followsAnnotations();
    }

    /** Inside a handler, passes the last run of annotations that precedes the message in its block. */
    public void annotations(final AnnotationHandler handler) {
        if (isBlock()) {
            blocks.annotations(handler);
        }
    }

    private boolean isBlock() {
        return MessageLayout.isBlock(frame.addressOffset());
    }
}
