package io.venation.journal.internal;

/**
 * Decides when a writer fills the space after its last frame with zeroes. A force of a growing file also commits its length, which can
 * take longer than the data. Only small forces get such space, because it makes the disk write their bytes twice.
 *
 * <p>One thread at a time.
 */
public final class ZeroedSpace {
    /** A force with more bytes belongs to bulk data. */
    static final int SMALL_LENGTH = 32 * 1024;
    /** A writer that ends after fewer small forces would not use the space. */
    public static final int LEAST_FORCES = 4;

    private static final int STRETCH_LENGTH = 256 * 1024;
    private static final int STRETCH_FRAMES = 1_024;
    /** Each force has this part in the averages. */
    private static final double WEIGHT = 1.0 / 8;

    private int smallCount;
    /** Forces until the next attempt. */
    private int pauseCount;

    private double framesPerForce;
    private double bytesPerForce;

    public void onForce(final long frameCount, final long payloadBytes) {
        pauseCount = Math.max(0, pauseCount - 1);
        if (payloadBytes + frameCount * FrameEntry.LENGTH > SMALL_LENGTH) {
            smallCount = 0;
            return;
        }
        smallCount = Math.min(smallCount + 1, Integer.MAX_VALUE - 1);
        final double weight = Math.max(WEIGHT, 1.0 / smallCount);
        framesPerForce += weight * (frameCount - framesPerForce);
        bytesPerForce += weight * (payloadBytes - bytesPerForce);
    }

    /** Pauses for a stretch, so that a nearly full disk is not filled after each force. */
    public void onFailure() {
        pauseCount = STRETCH_FRAMES;
    }

    /** Returns whether the space for so many frames and bytes is about to end, and more is worth writing. */
    boolean isDue(final long freeFrames, final long freeBytes) {
        return smallCount >= LEAST_FORCES
                && pauseCount == 0
                && (freeFrames < 2 * framesPerForce || freeBytes < 2 * bytesPerForce);
    }

    /** Returns the frames that the next stretch should hold. */
    int frameCount() {
        return (int) Math.min(STRETCH_FRAMES, STRETCH_LENGTH * framesPerForce / Math.max(1, bytesPerForce));
    }

    /** Returns the bytes of their payloads. */
    long payloadBytes(final long frameCount) {
        return (long) (frameCount * bytesPerForce / framesPerForce);
    }
}
