/**
 * Sends and receives verified streams over Aeron. Start with these types:
 *
 * <ul>
 *   <li>{@link io.venation.aeron.LatticePlane} opens the streams, with the settings of a {@link io.venation.aeron.PlaneContext}.
 *   <li>{@link io.venation.aeron.MessagePublication} and {@link io.venation.aeron.MessageSubscription} carry messages of any length. Most
 *       applications need only these.
 *   <li>{@link io.venation.aeron.EncryptedSender} and {@link io.venation.aeron.EncryptedReceiver} open streams between machines.
 *   <li>{@link io.venation.aeron.FramePublication} and {@link io.venation.aeron.FrameSubscription} carry whole frames without a copy.
 * </ul>
 *
 * <pre>
 * FramePublication                                            FrameSubscription (one FrameImage per Aeron session)
 * tryClaim ≤ 16 ─► fill in place ─► commit = seal ═══ term ═══► look ahead ─► verify the run in place ─► handler
 * (on a fragmenting channel, both ends use a staging batch instead of the term buffer)
 * </pre>
 *
 * <p>The {@link io.venation.aeron.EmbeddedDriver} of a plane protects itself from hostile datagrams. It paces and repairs the streams between
 * machines, and encrypts the channels that have {@link io.venation.aeron.internal.encryption.ChannelKeys}. In the driver of a node of a network, {@link
 * io.venation.aeron.internal.encryption.ChannelNodes} does the same for all other channels, for example those of Aeron Cluster.
 *
 * <p>Results ≥ 0 are stream positions. Negative results are Aeron's codes. Each end of a stream belongs to one thread, except for a {@code
 * MessagePublication}. Frames and blocks are flyweights, valid only inside a claim or a callback. No method allocates per frame.
 */
package io.venation.aeron;
