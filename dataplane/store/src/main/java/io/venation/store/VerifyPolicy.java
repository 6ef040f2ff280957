package io.venation.store;

/** Determines whether {@link FrameSource#get} of a store hashes a frame before it returns the frame. */
public enum VerifyPolicy {
    /** For frames that leave the process. */
    ALWAYS,
    /** A call costs one lookup. {@link Scrub} finds damaged frames. */
    NEVER
}
