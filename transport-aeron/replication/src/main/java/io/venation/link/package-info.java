/**
 * Replicates a stream of frames to other sites, durably and in order.
 *
 * <pre>
 *  writer ─► journal ─► source ══════ sealed frames ══════► sink ─► journal ─► reader
 *                          ◄── Durable: next sequence and chain head ──┘
 * </pre>
 *
 * <p>{@link io.venation.log.Site} runs the source and the sinks of a site. For messages, {@link io.venation.link.LinkMessageWriter} and {@link io.venation.link.LinkMessageReader} are the two ends.
 * {@link io.venation.link.LinkConsumer} keeps the position of a reader.
 *
 * <p>A frame is sealed once, when it is written. All copies of the journal have equal segments. The sink connects, names
 * its position and the head of its receipt chain, and gets all later frames. So the same request starts a new copy,
 * continues after an interruption, and detects another history.
 *
 * <p>A source and a sink can have many streams. They share a {@code LinkSession}, in which each stream has a {@code Lane}.
 *
 * <p>If the sites use keys, {@code HeadSigner} signs at each end which frames are on disk there. {@code HeadExchange} sends
 * these statements to the other end. {@link io.venation.link.FrameProof} combines them to a proof for others.
 */
package io.venation.link;
