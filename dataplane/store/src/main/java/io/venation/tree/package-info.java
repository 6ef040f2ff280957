/**
 * Stores ordered maps as prolly trees. Each node is a lattice frame, and the shape of a tree depends only on its
 * entries and its salt.
 *
 * <pre>
 *   level 2                        root: 1 node = 1 frame, identified by its digest
 *                            ┌───────────────┴────────────────┐     entry: last key below, digest, entries below
 *   level 1               [ node ]                        [ node ]
 *                   ┌────────┼────────┐              ┌────────┼────────┐
 *   level 0      [ leaf ] [ leaf ] [ leaf ]       [ leaf ] [ leaf ] [ leaf ]     entry: key, value
 *
 *   TreeBatch ──► TreeWriter.apply(root) ──► root      TreeReader.get, scan; TreeCursor; TreeDiff; TreeMerge; TreeIndex
 * </pre>
 *
 * <p>A keyed hash of the last key and the length of the node decide where a node ends. This has three consequences:
 *
 * <ul>
 *   <li>Equal maps have equal roots, in whatever order entries were put and deleted.
 *   <li>A change rewrites only the nodes on the path to the root, and a few of their neighbours.
 *   <li>Maps that differ little share nearly all frames.
 * </ul>
 *
 * <p>Conventions:
 *
 * <ul>
 *   <li>Keys have 0..255 bytes and are ordered by unsigned bytes. Values have 0..1,024 bytes. Methods take and return
 *       both as absolute address and length.
 *   <li>Returned keys and values are in the frames of the store. They are valid as long as those frames. If the store does not
 *       {@linkplain io.venation.store.FrameSource#keepsFrames keep} its frames, they are valid until the next call.
 *   <li>A root is a {@link io.venation.receipt.Digest}.
 *   <li>{@link io.venation.tree.ValueForm} says whether values can refer to stored objects.
 *   <li>Another party may have written the frames. Reading therefore stays inside each frame, always ends, and reports
 *       damage with a {@link io.venation.tree.TreeDamageException}.
 *   <li>One thread uses an object at a time.
 * </ul>
 */
package io.venation.tree;
