/**
 * Sends and receives streams of sealed frames over Aeron. {@link io.venation.aeron.LatticePlane} opens the streams.
 * {@link io.venation.aeron.FramePublication} and {@link io.venation.aeron.FrameSubscription} are their ends.
 *
 * <pre>
 * FramePublication                                            FrameSubscription (one FrameImage per Aeron session)
 * tryClaim ≤ 16 ─► fill in place ─► commit = seal ═══ term ═══► look ahead ─► verify the run in place ─► handler
 * (on a fragmenting channel, both ends use a staging batch instead of the term buffer)
 * </pre>
 *
 * <p>Below the streams, the embedded driver has endpoints of this package. They protect it from hostile datagrams, and repair
 * and pace lines between machines:
 *
 * <pre>
 * SendPacing ─┬─ PacedSendEndpoint   one per socket               GuardedReceiveEndpoint   one per socket ─┬─ ReceiveGuard
 *             └─ PacedFlow           one per stream  ══ line ══►  ImageGuard, ImageLine    one per image  ─┘
 *                └─ LineRate  ◄───────── LineReport, requests ──────┘
 * </pre>
 *
 * <p>{@code ZeroTail} omits the zeros at the end of each datagram on a line, and {@code DatagramBatch} sends several datagrams with
 * one system call. {@code ReceiveBatch} receives them in the same way.
 *
 * <p>On channels with {@link io.venation.aeron.ChannelKeys}, both endpoints encrypt and decrypt each datagram where it meets
 * the socket. Everything above works on plain datagrams. In the driver of a node of a network, {@link
 * io.venation.aeron.ChannelNodes} does the same for all other channels, for example those of Aeron Cluster.
 *
 * <p>Results ≥ 0 are stream positions. Negative results are Aeron's codes. Each end of a stream belongs to one thread.
 * Frames and blocks are flyweights, valid only inside a claim or a callback. No method allocates per frame.
 */
package io.venation.aeron;
