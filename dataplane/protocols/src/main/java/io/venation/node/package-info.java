/**
 * Defines the interface between a distributed protocol and the node that runs it.
 *
 * <pre>
 *             onStart, onMessage                    send, after, persist, signer
 *   Host ────────────────────────► Protocol ──────────────────────────────────────► Host
 * </pre>
 *
 * <p>A protocol is a state machine on one thread. It has no clock, thread, file or randomness of its own, so the
 * simulator ({@code io.venation.sim}) repeats each run from its seed.
 *
 * <p>A protocol never reads the contents of frames. It handles their digests, and the host moves the frames.
 */
package io.venation.node;
