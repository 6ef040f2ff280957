package io.venation.aeron.internal.receive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.net.InetSocketAddress;
import java.util.BitSet;
import java.util.Random;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the guard of one image with a model that stores every received byte of the stream. */
final class ImageGuardTest {
    private static final int HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
    private static final int TERM_LENGTH = 64 * 1024;
    private static final InetSocketAddress SOURCE = new InetSocketAddress("127.0.0.1", 1);

    private final UnsafeBuffer datagram = new UnsafeBuffer(new byte[TERM_LENGTH]);
    private final DataHeaderFlyweight header = new DataHeaderFlyweight();
    private int length;

    private void begin() {
        length = 0;
    }

    private void frame(final int type, final int termId, final int termOffset, final int frameLength) {
        header.wrap(datagram, length, HEADER_LENGTH);
        header.headerType(type).frameLength(frameLength);
        header.termId(termId).termOffset(termOffset).sessionId(3).streamId(4);
        length += type == HeaderFlyweight.HDR_TYPE_PAD ? HEADER_LENGTH : BitUtil.align(frameLength, HEADER_LENGTH);
    }

    /**
     * A window moves through the stream. Datagrams arrive anywhere in it, with different contents each time, some
     * twice.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, Integer.MAX_VALUE - 2, -3})
    void shouldFindWhatIsNew(final int firstTermId) {
        final long seed = 17;
        final Random random = new Random(seed);
        final ImageGuard guard = new ImageGuard(SOURCE, null, TERM_LENGTH);
        final BitSet received = new BitSet();
        int consumed = 0;
        for (int round = 0; round < 200_000; round++) {
            final boolean isRepair = random.nextBoolean();
            final int gap = received.nextClearBit(consumed / HEADER_LENGTH);
            final int gapEnd = received.nextSetBit(gap);
            final int position = isRepair
                    ? gap * HEADER_LENGTH
                    : consumed + random.nextInt(TERM_LENGTH / 2 / HEADER_LENGTH) * HEADER_LENGTH;
            final int windowEnd = consumed + TERM_LENGTH / 2;
            if (position >= windowEnd) {
                consumed = position; // all of the window has arrived
            }
            final int termId = firstTermId + position / TERM_LENGTH;
            int termOffset = position % TERM_LENGTH;
            begin();
            int expected = 0;
            int end = position;
            boolean isNew = true;
            final int frameCount = 1 + random.nextInt(4);
            for (int i = 0; i < frameCount && termOffset < TERM_LENGTH; i++) {
                final boolean isPadding = random.nextInt(16) == 0;
                final int room =
                        isRepair && gapEnd > 0 ? Math.max(gapEnd * HEADER_LENGTH - end, HEADER_LENGTH) : TERM_LENGTH;
                final int frameLength = Math.min(
                        Math.min(TERM_LENGTH - termOffset, room),
                        HEADER_LENGTH + random.nextInt(isPadding ? 9_000 : 900));
                final int alignedLength = BitUtil.align(frameLength, HEADER_LENGTH);
                frame(
                        isPadding ? HeaderFlyweight.HDR_TYPE_PAD : HeaderFlyweight.HDR_TYPE_DATA,
                        termId,
                        termOffset,
                        frameLength);
                final int next = received.nextSetBit(end / HEADER_LENGTH);
                isNew &= next < 0 || next >= (end + alignedLength) / HEADER_LENGTH;
                if (isNew) {
                    expected = length;
                    end += alignedLength;
                }
                termOffset += alignedLength;
                if (isPadding) {
                    break;
                }
            }
            final String context = "seed=" + seed + " round=" + round;
            assertEquals(expected, guard.newLength(datagram, length), context);
            if (expected > 0 && position + expected <= windowEnd) { // else Aeron drops it
                guard.received();
                received.set(position / HEADER_LENGTH, end / HEADER_LENGTH);
            }
            if (random.nextInt(32) == 0) {
                consumed = received.nextClearBit(consumed / HEADER_LENGTH) * HEADER_LENGTH;
            }
        }
        assertTrue(consumed > 20 * TERM_LENGTH, "consumed=" + consumed);
    }

    @Test
    void shouldRefuseFramesThatDoNotAddUp() {
        final ImageGuard guard = new ImageGuard(SOURCE, null, TERM_LENGTH);
        final int data = HeaderFlyweight.HDR_TYPE_DATA;
        begin();
        frame(data, 0, 0, 100);
        assertEquals(128, guard.newLength(datagram, length));
        assertEquals(ImageGuard.MALFORMED, guard.newLength(datagram, length - 1), "longer than its datagram");
        assertEquals(ImageGuard.MALFORMED, guard.newLength(datagram, length + 32), "a header of zeros follows");
        frame(data, 0, 96, 100);
        assertEquals(ImageGuard.MALFORMED, guard.newLength(datagram, length), "not where the last frame ends");
        for (final int frameLength : new int[] {Integer.MIN_VALUE, -1, 0, 31, TERM_LENGTH + 1, Integer.MAX_VALUE}) {
            begin();
            frame(data, 0, 0, frameLength);
            assertEquals(ImageGuard.MALFORMED, guard.newLength(datagram, 4_096), "frameLength=" + frameLength);
        }
        for (final int termOffset : new int[] {Integer.MIN_VALUE, -32, 1, TERM_LENGTH - 32, TERM_LENGTH}) {
            begin();
            frame(data, 0, termOffset, 64);
            assertEquals(ImageGuard.MALFORMED, guard.newLength(datagram, 64), "termOffset=" + termOffset);
        }
        begin();
        frame(HeaderFlyweight.HDR_TYPE_PAD, 0, 0, 4_096);
        assertEquals(HEADER_LENGTH, guard.newLength(datagram, length));
        frame(data, 0, 32, 32);
        assertEquals(ImageGuard.MALFORMED, guard.newLength(datagram, length), "data behind padding");
    }

    @Test
    void shouldKnowItsSource() {
        final ImageGuard guard = new ImageGuard(SOURCE, null, TERM_LENGTH);
        assertTrue(guard.isFrom(new InetSocketAddress("127.0.0.1", 1)));
        assertFalse(guard.isFrom(new InetSocketAddress("127.0.0.1", 2)));
        assertFalse(guard.isFrom(new InetSocketAddress("127.0.0.2", 1)));
    }
}
