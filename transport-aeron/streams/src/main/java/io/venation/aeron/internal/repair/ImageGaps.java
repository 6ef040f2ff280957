package io.venation.aeron.internal.repair;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Lists the gaps of one image and says when to request each from the sender. Aeron alone requests one gap at a time,
 * which costs a round trip for each.
 *
 * <p>A gap begins and ends where frames do, because a sender repairs whole frames. One thread: the driver's receiver.
 */
public final class ImageGaps {
    /** If there are more gaps, neighbours stay one gap, and the sender repeats what has arrived between them. */
    static final int LIMIT = 4_096;

    private static final long FIRST_REPAIR_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MARGIN_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** Limits the requests to 50,000 per second, because the sender determines the number of gaps and their repair time. */
    private static final long REQUEST_NS = TimeUnit.MICROSECONDS.toNanos(20);
    /** A gap that is filled within this part of a round trip was no loss: the datagram was only late. */
    private static final int LATE_FRACTION = 4;

    private static final int INITIAL_CAPACITY = 64;

    /** Sends the request for a gap. */
    public interface Requester {
        void request(long position, long endPosition);
    }

    private long[] begins = new long[INITIAL_CAPACITY];
    private long[] ends = new long[INITIAL_CAPACITY];
    private long[] requestedNs = new long[INITIAL_CAPACITY];
    private boolean[] isRepeated = new boolean[INITIAL_CAPACITY];
    private int count;

    private long highestPosition;
    private long roundTripNs;
    private long repairNs = FIRST_REPAIR_NS;
    private boolean isRepairMeasured;
    private long nextRequestNs = Long.MAX_VALUE;

    /** Creates the list of an image that begins at a position. */
    public ImageGaps(final long position) {
        highestPosition = position;
    }

    int count() {
        return count;
    }

    public long highestPosition() {
        return highestPosition;
    }

    /** Records a round trip. It replaces a repair time that is not measured yet, or far too short. */
    public void onRoundTrip(final long measuredNs) {
        // A pause of the sender can make one round trip long. The next one replaces that value.
        if (!isRepairMeasured || repairNs == roundTripNs || repairNs < measuredNs / LATE_FRACTION) {
            nextRequestNs -= Math.max(0, repairNs - measuredNs) * 5 / 4; // open gaps wait for the old time otherwise
            repairNs = measuredNs;
        }
        roundTripNs = measuredNs;
    }

    /**
     * Records data, or a heartbeat of length 0.
     *
     * @param position  of its first byte.
     * @param length    of its frames, with padding.
     * @param nowNs     time.
     * @param requester is called for a new gap.
     */
    public void onData(final long position, final int length, final long nowNs, final Requester requester) {
        if (position > highestPosition) {
            add(highestPosition, position, nowNs, requester);
        }
        final long end = position + length;
        if (end > highestPosition) {
            highestPosition = end;
        } else if (length > 0 && count > 0) {
            fill(position, end, nowNs);
        }
    }

    /** Removes the gaps before a position. With {@code reliable=false}, Aeron pads a gap, and the subscriber passes it. */
    public void onConsumed(final long position) {
        while (count > 0 && ends[0] <= position) {
            remove(0);
        }
    }

    /** Requests again what has not arrived in time. */
    public void onTurn(final long nowNs, final Requester requester) {
        if (count == 0 || nowNs - nextRequestNs < 0) {
            return;
        }
        final long waitNs = repairNs + repairNs / 4 + MARGIN_NS + (count - 1) * REQUEST_NS;
        long oldestNs = nowNs;
        for (int i = 0; i < count; i++) {
            if (nowNs - requestedNs[i] >= waitNs) {
                requestedNs[i] = nowNs;
                isRepeated[i] = true;
                requester.request(begins[i], ends[i]);
            } else if (requestedNs[i] - oldestNs < 0) {
                oldestNs = requestedNs[i];
            }
        }
        nextRequestNs = oldestNs + waitNs;
    }

    private void add(final long begin, final long end, final long nowNs, final Requester requester) {
        if (count == LIMIT) {
            ends[count - 1] = end;
        } else {
            insert(count, begin, end, nowNs, false);
        }
        if (count == 1) {
            nextRequestNs = nowNs + repairNs;
        }
        requester.request(begin, end);
    }

    private void fill(final long begin, final long end, final long nowNs) {
        int index = Arrays.binarySearch(begins, 0, count, begin);
        index = index >= 0 ? index : -index - 2; // the last gap that begins before
        if (index < 0 || ends[index] <= begin) {
            return;
        }
        final long elapsedNs = nowNs - requestedNs[index];
        if (!isRepeated[index] && elapsedNs >= roundTripNs / LATE_FRACTION) {
            repairNs = isRepairMeasured ? repairNs + (elapsedNs - repairNs) / 8 : elapsedNs;
            isRepairMeasured = true;
        }
        final long gapEnd = ends[index];
        if (begin > begins[index]) {
            if (end < gapEnd && count == LIMIT) {
                return;
            }
            ends[index] = begin;
            if (end < gapEnd) {
                insert(index + 1, end, gapEnd, requestedNs[index], isRepeated[index]);
            }
        } else if (end < gapEnd) {
            begins[index] = end;
        } else {
            remove(index);
        }
    }

    private void insert(final int index, final long begin, final long end, final long timeNs, final boolean isAgain) {
        if (count == begins.length) {
            final int capacity = 2 * count;
            begins = Arrays.copyOf(begins, capacity);
            ends = Arrays.copyOf(ends, capacity);
            requestedNs = Arrays.copyOf(requestedNs, capacity);
            isRepeated = Arrays.copyOf(isRepeated, capacity);
        }
        move(index, index + 1);
        begins[index] = begin;
        ends[index] = end;
        requestedNs[index] = timeNs;
        isRepeated[index] = isAgain;
        count++;
    }

    private void remove(final int index) {
        move(index + 1, index);
        count--;
    }

    private void move(final int from, final int to) {
        final int length = count - from;
        System.arraycopy(begins, from, begins, to, length);
        System.arraycopy(ends, from, ends, to, length);
        System.arraycopy(requestedNs, from, requestedNs, to, length);
        System.arraycopy(isRepeated, from, isRepeated, to, length);
    }
}
