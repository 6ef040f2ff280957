package io.venation.aeron.internal.receive;

import io.aeron.logbuffer.LogBufferDescriptor;
import io.venation.aeron.ReceiveLimits;
import io.venation.aeron.internal.DriverLimits;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.NanoClock;

/**
 * Divides the shared memory for streams from the network among the addresses that send them. Any thread.
 *
 * <p>An address gets a stream only if it then uses no more than what is left free. One address can therefore use half
 * of the memory, two can use a third each, and so on: there is always space for another address. This does not help
 * against forged addresses.
 *
 * <p>A sixteenth of the memory is reserved for streams with short terms, such as control streams. If the other streams
 * use the rest, a receiver can therefore still accept a session and report that it is busy.
 */
public final class ReceiveMemory {
    /** Limits the number of streams, because each one also needs counters, files and objects. */
    private static final int STREAM_LIMIT = 1_024;

    private static final int PAGE_LENGTH = 4_096;
    /** Longest term of a stream that can use the reserved memory. */
    private static final int SHORT_TERM_LENGTH = 256 * 1_024;

    private static final int RESERVED_FRACTION = 16;

    private final ReceiveLimits limits;
    private final long lingerNs;
    private final NanoClock clock;
    private final List<Share> shares = new ArrayList<>();
    private long usedBytes;

    /**
     * Creates an object without any streams.
     *
     * @param limits   to apply.
     * @param lingerNs how long a client keeps the term buffers mapped after the driver has closed a stream.
     * @param clock    for the linger time.
     */
    public ReceiveMemory(final ReceiveLimits limits, final long lingerNs, final NanoClock clock) {
        this.limits = limits;
        this.lingerNs = lingerNs;
        this.clock = clock;
    }

    /** The memory of one stream. */
    static final class Share {
        private final InetAddress owner;
        private final long bytes;
        private final boolean isShort;
        private boolean isReleased;
        private long releasedNs;

        private Share(final InetAddress owner, final long bytes, final boolean isShort) {
            this.owner = owner;
            this.bytes = bytes;
            this.isShort = isShort;
        }
    }

    /**
     * Returns whether there is space for a stream.
     *
     * @param address    of its sender.
     * @param termLength that the sender requests.
     * @return null if there is space, else the reason for the refusal.
     */
    synchronized String refusal(final InetAddress address, final int termLength) {
        if (termLength > limits.termLength()) {
            return "its terms have " + termLength + " bytes, the limit is " + limits.termLength() + " ("
                    + ReceiveLimits.TERM_LENGTH_PROPERTY + ")";
        }
        removeReleased();
        final boolean isShort = termLength <= SHORT_TERM_LENGTH;
        long ownBytes = bytes(termLength);
        for (final Share share : shares) {
            ownBytes += share.owner.equals(address) && (share.isShort || !isShort) ? share.bytes : 0;
        }
        final long reservedBytes = isShort ? 0 : limits.memoryBytes() / RESERVED_FRACTION;
        final long freeBytes = limits.memoryBytes() - reservedBytes - usedBytes;
        return ownBytes <= freeBytes
                ? null
                : "streams from this address would take " + ownBytes + " bytes of shared memory, " + freeBytes + " of "
                        + limits.memoryBytes() + " are free (" + ReceiveLimits.MEMORY_PROPERTY
                        + "). One address gets at most half, and a stream that has ended can count for 15 s more";
    }

    /**
     * Reserves the memory of a stream.
     *
     * @param address    of its sender.
     * @param termLength of the stream.
     * @return the share to release.
     * @throws IllegalStateException if there is no space.
     */
    synchronized Share take(final InetAddress address, final int termLength) {
        final String refusal = refusal(address, termLength);
        if (refusal != null) {
            throw new IllegalStateException("stream from " + address.getHostAddress() + " refused: " + refusal);
        }
        final Share share = new Share(address, bytes(termLength), termLength <= SHORT_TERM_LENGTH);
        shares.add(share);
        usedBytes += share.bytes;
        return share;
    }

    /** Releases the memory of a closed stream. It becomes free when clients have unmapped it. */
    synchronized void release(final Share share) {
        share.isReleased = true;
        share.releasedNs = clock.nanoTime();
    }

    private void removeReleased() {
        final long nowNs = clock.nanoTime();
        shares.removeIf(share -> {
            final boolean isFree = share.isReleased && nowNs - share.releasedNs >= lingerNs;
            usedBytes -= isFree ? share.bytes : 0;
            return isFree;
        });
    }

    private long bytes(final int termLength) {
        return Math.max(
                LogBufferDescriptor.computeLogLength(termLength, PAGE_LENGTH), limits.memoryBytes() / STREAM_LIMIT);
    }

    /**
     * Reduces the memory limit to half of the free memory, if the limit is higher.
     *
     * @param freeBytes of the file system that contains the term buffers.
     * @return limits that fit this machine.
     */
    public static ReceiveLimits within(final ReceiveLimits limits, final long freeBytes) {
        return new ReceiveLimits(
                limits.termLength(),
                Math.max(DriverLimits.MEMORY_MINIMUM, Math.min(limits.memoryBytes(), freeBytes / 2)));
    }
}
