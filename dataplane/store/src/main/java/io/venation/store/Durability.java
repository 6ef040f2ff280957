package io.venation.store;

/** Determines when a put survives a loss of power. Every put survives the end of the process, whatever the value. */
public enum Durability {
    /** When {@link MappedFrameStore#close} or {@link MappedFrameStore#force} has returned. */
    ASYNC,
    /**
     * Within the interval of a {@link GroupCommit}, which the application runs. A caller can wait with
     * {@link MappedFrameStore#awaitDurable}.
     */
    GROUP,
    /** When the put has returned. */
    SYNC
}
