package io.venation.link.model;

import java.util.Arrays;

/** One site of a model. Sets of sites are the bits of an {@code int}. */
final class Site {
    enum Phase {
        COPY,
        /** It has the number of its next epoch as its fence, and asks the other sites for their frames. */
        CANDIDATE,
        ORIGINAL
    }

    /** Marks a confirmation, which can be that of no frame. */
    static final int HAS_FOLLOWED = 1 << 16;

    /**
     * What a loss of power leaves.
     *
     * @param fence is the lowest epoch that the site still follows.
     * @param seen is the latest record of the arbiter that it knows.
     */
    record Disk(int frames, Epoch epoch, int fence, Entry seen) {
        Disk withFrames(final int value) {
            return new Disk(value, epoch, fence, seen);
        }

        Disk withEpoch(final Epoch value) {
            return new Disk(frames, value, fence, seen).fenced(value.number());
        }

        Disk fenced(final int number) {
            return new Disk(frames, epoch, Math.max(fence, number), seen);
        }

        Disk withSeen(final Entry value) {
            return new Disk(frames, epoch, fence, value);
        }

        long fingerprint() {
            return Search.mix(epoch.fingerprint(), (long) seen.bits() << 32 | fence << 16 | frames);
        }
    }

    final int index;
    Disk disk;
    /** Only the model knows this: the disk is an older one, so it can lack frames that it has confirmed. */
    boolean isRestored;

    Phase phase = Phase.COPY;
    /** Whether the site may confirm frames. */
    boolean isInformed = true;
    /** The sites that have answered the candidate. */
    int asked;
    /** The sites whose confirmations the original needs. */
    int awaited;
    /** All frames of the original, including those that are not durable. */
    int written;

    int watermark;
    final int[] confirmed = new int[Group.SITE_COUNT];

    /** The record that the site has asked the arbiter to store, or null. */
    Entry requested;

    boolean hasLanded;

    Site(final int index, final Disk disk) {
        this.index = index;
        this.disk = disk;
    }

    Site copy() {
        final Site copy = new Site(index, disk);
        copy.isRestored = isRestored;
        copy.phase = phase;
        copy.isInformed = isInformed;
        copy.asked = asked;
        copy.awaited = awaited;
        copy.written = written;
        copy.watermark = watermark;
        System.arraycopy(confirmed, 0, copy.confirmed, 0, confirmed.length);
        copy.requested = requested;
        copy.hasLanded = hasLanded;
        return copy;
    }

    int bit() {
        return 1 << index;
    }

    boolean isIn(final int sites) {
        return (sites & bit()) != 0;
    }

    boolean leads() {
        return phase == Phase.ORIGINAL;
    }

    int frames() {
        return leads() ? written : disk.frames;
    }

    /** Ends the role of an original or a candidate if the number is that of a later epoch. */
    void fence(final int number) {
        if (number > disk.fence) {
            stepDown();
            disk = disk.fenced(number);
        }
    }

    void stepDown() {
        phase = Phase.COPY;
        asked = 0;
        awaited = 0;
        written = 0;
        watermark = 0;
        Arrays.fill(confirmed, 0);
    }

    void forgetRequest() {
        requested = null;
        hasLanded = false;
    }

    long fingerprint() {
        final int flags = (isRestored ? 4 : 0) | (isInformed ? 2 : 0) | (hasLanded ? 1 : 0);
        final int role = (leads() ? 2 : 0) | (phase == Phase.CANDIDATE ? 1 : 0);
        long hash = Search.mix(disk.fingerprint(), role << 12 | flags << 8 | asked << 4 | awaited);
        hash = Search.mix(
                hash, (long) (requested == null ? 0 : requested.bits()) << 32 | (long) written << 16 | watermark);
        return Search.mix(hash, (long) confirmed[0] << 40 | (long) confirmed[1] << 20 | confirmed[2]);
    }
}
