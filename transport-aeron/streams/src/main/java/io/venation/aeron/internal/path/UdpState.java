package io.venation.aeron.internal.path;

/** The result of the probes over UDP. */
public enum UdpState {
    /** No probe was answered yet. */
    UNKNOWN,
    WORKS,
    /** The peer answers over TCP, but not over UDP. */
    BLOCKED
}
