package io.venation.ring;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.message.ControlledMessageHandler;
import io.venation.message.MessageClaim;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import io.venation.message.MessagePublisher;
import io.venation.message.internal.Delivery;
import io.venation.message.internal.FrameOutlet;
import io.venation.message.internal.MessageDecoder;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.MessageSender;
import io.venation.message.internal.ReassemblyPool;
import io.venation.message.internal.StreamEnd;
import io.venation.receipt.Suite;
import io.venation.seal.ResultCode;
import io.venation.seal.internal.FrameSealer;
import java.util.function.Consumer;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.slf4j.LoggerFactory;

/**
 * Passes messages from any threads to one consumer thread, with the numbers and receipts that a stream would give them. It needs no
 * thread of its own: the poll packs and seals the frames. They never leave that thread, so it does not hash them a second time.
 *
 * <p>The negative results are {@link ResultCode#BACK_PRESSURED} and {@link ResultCode#CLOSED}. If an open claim has held up later messages
 * for 10 s, the poll logs a warning. Allocates nothing for a message.
 */
public final class MessageRing implements MessagePublisher {
    /** The smallest capacity. */
    public static final int MIN_CAPACITY = 4_096;

    private final MessageLimits limits;
    private final MessageSender sender;
    private final ReassemblyPool pool;
    private final MessageDecoder decoder;
    private final Consumer<String> warnings;
    private final Delivery delivery = new Delivery((_, loss) -> {
        throw new IllegalStateException(loss.sentence());
    });

    /**
     * Creates a ring and allocates its memory.
     *
     * @param capacity bytes, a power of two ≥ {@link #MIN_CAPACITY}. A message can be longer.
     * @param limits   of the messages.
     * @param kernels  of the consumer thread.
     * @param suite    the hash functions of the receipts.
     * @param clock    gives the messages their time.
     * @throws IllegalArgumentException if {@code capacity} is out of range.
     */
    public MessageRing(
            final int capacity,
            final MessageLimits limits,
            final FrameKernels kernels,
            final Suite suite,
            final EpochClock clock) {
        this(capacity, limits, kernels, suite, clock, SystemNanoClock.INSTANCE, MessageRing::warn);
    }

    MessageRing(
            final int capacity,
            final MessageLimits limits,
            final FrameKernels kernels,
            final Suite suite,
            final EpochClock clock,
            final NanoClock nanoClock,
            final Consumer<String> warnings) {
        if (capacity < MIN_CAPACITY || !BitUtil.isPowerOfTwo(capacity)) {
            throw new IllegalArgumentException("capacity=" + capacity + ": must be a power of two ≥ " + MIN_CAPACITY);
        }
        this.limits = limits;
        this.warnings = warnings;
        pool = new ReassemblyPool(limits);
        decoder = new MessageDecoder(0, pool, delivery);
        sender = new MessageSender(
                new MessageEncoder(new FrameSealer(kernels, suite, false), StreamEnd.empty(0)),
                new Outlet(),
                new MessageSender.Options(limits.maxLength(), capacity, false, nanoClock, clock),
                () -> {});
    }

    private static void warn(final String warning) {
        LoggerFactory.getLogger(MessageRing.class).warn(warning);
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        return sender.offer(buffer, offset, length, MessageLayout.NO_POSITION);
    }

    @Override
    public long tryClaim(final int length, final MessageClaim claim) {
        return sender.tryClaim(length, claim, MessageLayout.NO_POSITION);
    }

    @Override
    public int maxMessageLength() {
        return limits.maxLength();
    }

    /**
     * Delivers messages. Caller: the consumer.
     *
     * @param handler receives the messages.
     * @param limit   messages, ≥ 1.
     * @return the number of messages delivered; or {@link ResultCode#CLOSED} if the ring is closed and empty.
     */
    public long poll(final MessageHandler handler, final int limit) {
        delivery.begin(handler, limit);
        return deliver();
    }

    /** Does the same as {@link #poll}, controlled by the handler. The result does not count an aborted message. */
    public long controlledPoll(final ControlledMessageHandler handler, final int limit) {
        delivery.beginControlled(handler, limit);
        return deliver();
    }

    private long deliver() {
        int frameCount;
        do {
            frameCount = sender.doWork();
        } while (frameCount > 0 && delivery.isOpen());
        final int count = delivery.end();
        if (count == 0 && sender.takeOverdueClaim(MessageSender.CLAIM_PATIENCE_NS)) {
            warnings.accept(MessageSender.ABANDONED_CLAIM);
        }
        if (count > 0 || !sender.isClosed() || sender.hasBacklog()) {
            return count;
        }
        sender.stop();
        pool.close();
        return ResultCode.CLOSED;
    }

    /** Refuses further messages. The consumer can still read the accepted ones, and its last poll frees the memory. Any thread. */
    public void close() {
        sender.closeInput();
    }

    private final class Outlet implements FrameOutlet {
        @Override
        public long state() {
            return 0;
        }

        @Override
        public int append(final long address, final int count) {
            for (int i = 0; i < count; i++) {
                final long frame = address + (long) i * SealedFrameLayout.STRIDE;
                if (!decoder.decode(frame + SealedFrameLayout.FRAME_OFFSET, frame + SealedFrameLayout.RECEIPT_OFFSET)) {
                    return i;
                }
            }
            return count;
        }
    }
}
