/**
 * Lets the nodes of a network find each other, and broadcasts messages with a proof of delivery.
 *
 * <pre>
 *   Overlay            the protocol; passes messages to the classes below
 *     Members            contains all known nodes and their states
 *     AdaptiveTopology   chooses up to ten neighbours, and notices if one does not answer
 *     LatticeProtocol    broadcasts messages and collects the proofs of delivery
 *     LatticeRouter      finds the live nodes closest to a digest
 *   OverlayCodec       encodes the messages and the durable state
 * </pre>
 *
 * <p>The id of a node determines its site on the torus of the lattice model. One thread per node.
 *
 * <p>A member can be taken over. So each list in a message has a limit, and {@code Limits} and {@code Quota}
 * limit the memory and the work that other nodes can cause.
 */
package io.venation.overlay;
