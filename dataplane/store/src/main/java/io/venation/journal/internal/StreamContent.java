package io.venation.journal.internal;

/** Tells how to read the payloads of a journal. All copies of a stream have the same content. */
public enum StreamContent {
    /** The payloads are the application's own bytes. */
    BYTES,
    /** The payloads contain packed messages. */
    MESSAGES
}
