/**
 * Follows the references between frames, from roots down. {@link io.venation.graph.internal.FrameWalk} is the one traversal:
 *
 * <pre>
 *   FrameWalk ◄── RootWalk          checks everything below a root, chunks included
 *             ◄── ReachableFrames   finds the frames that a garbage collection keeps
 *             ◄── ReplicaFetch      copies a root to another store (package replica)
 *             ◄── StoredSource      sends a root (module transport-aeron)
 * </pre>
 *
 * <p>Only {@link io.venation.graph.internal.NodeKinds} knows the references of all kinds of nodes.
 */
package io.venation.graph;
