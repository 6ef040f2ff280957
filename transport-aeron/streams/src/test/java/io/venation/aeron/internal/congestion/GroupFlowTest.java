package io.venation.aeron.internal.congestion;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.protocol.StatusMessageFlyweight;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class GroupFlowTest {
    private static final int TERM_BITS = 20;
    private static final int WINDOW = 1 << 19;
    private static final long FAST = 1;
    private static final long SLOW = 2;

    private final GroupFlow flow = new GroupFlow();
    private long nowNs = Long.MAX_VALUE - GroupFlow.PATIENCE_NS; // the clock overflows
    private long limit;
    private short flags;

    private long report(final long receiver, final long position) {
        final StatusMessageFlyweight status = new StatusMessageFlyweight(
                        ByteBuffer.allocateDirect(StatusMessageFlyweight.HEADER_LENGTH))
                .consumptionTermId((int) (position >> TERM_BITS))
                .consumptionTermOffset((int) position & (1 << TERM_BITS) - 1)
                .receiverWindowLength(WINDOW)
                .receiverId(receiver);
        status.flags(flags);
        limit = flow.onStatusMessage(status, null, limit, 0, TERM_BITS, nowNs);
        return limit;
    }

    /** Lets time pass, in which the sender reaches its limit. */
    private long pass(final long durationNs) {
        nowNs += durationNs;
        limit = flow.onIdle(nowNs, limit, limit, false);
        return limit;
    }

    @Test
    void shouldWaitForASlowReceiver() {
        report(SLOW, 0);
        for (long position = 0; position < 20L * WINDOW; position += WINDOW / 2) {
            assertEquals(position + WINDOW, report(SLOW, position));
            assertEquals(position + WINDOW, report(FAST, limit));
            assertEquals(position + WINDOW, pass(GroupFlow.PATIENCE_NS - 1));
        }
    }

    @Test
    void shouldNotWaitLongForAReceiverThatHangsOrCreeps() {
        report(SLOW, 0);
        report(FAST, WINDOW);
        pass(GroupFlow.PATIENCE_NS - 1);
        report(FAST, WINDOW); // a receiver also reports while it waits
        assertEquals(WINDOW + 32, report(SLOW, 32));
        assertEquals(2 * WINDOW, pass(1));
        report(SLOW, 64);
        assertEquals(3 * WINDOW, report(FAST, 2 * WINDOW));
    }

    @Test
    void shouldWaitWhenLoadBeginsAfterAPause() {
        report(FAST, 0);
        report(SLOW, 0);
        nowNs += 10 * GroupFlow.PATIENCE_NS;
        flow.onIdle(nowNs, limit, 64, false);
        report(SLOW, 32);
        assertEquals(WINDOW + 32, report(FAST, 64));
        pass(1);
        assertEquals(WINDOW + 32, report(FAST, WINDOW));
    }

    /** For example, all members write the same large state. */
    @Test
    void shouldWaitAfterAllReceiversHavePaused() {
        report(FAST, 0);
        report(SLOW, 0);
        pass(GroupFlow.PATIENCE_NS);
        report(SLOW, 0);
        assertEquals(WINDOW, report(FAST, WINDOW));
    }

    @Test
    void shouldNotWaitForAReceiverThatHasLeft() {
        report(SLOW, 0);
        assertEquals(WINDOW, report(FAST, WINDOW));
        flags = StatusMessageFlyweight.END_OF_STREAM_FLAG;
        assertEquals(2 * WINDOW, report(SLOW, 0));
    }

    @Test
    void shouldNeverPassTheFastestReceiver() {
        assertEquals(0, pass(1));
        report(FAST, 0);
        report(SLOW, 0);
        assertEquals(WINDOW, pass(10 * GroupFlow.PATIENCE_NS));
    }
}
