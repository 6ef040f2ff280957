package io.venation.object;

/** A rule that a frame breaks: a constant of {@link ObjectFault}, or of the faults of another structure. */
public interface FrameFault {
    /**
     * Returns whether this constant stands for a valid frame.
     *
     * @return true if the frame breaks no rule.
     */
    boolean isNone();

    /**
     * Returns a description for users.
     *
     * @return a few words without a full stop.
     */
    String sentence();
}
