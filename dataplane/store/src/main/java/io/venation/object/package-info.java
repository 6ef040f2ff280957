/**
 * Represents files and directories of any size as frames in a store. The digest of the top frame, the <i>root</i>,
 * identifies the object.
 *
 * <pre>
 *   bytes ──► ObjectWriter ──► chunks of 6,144..12,288 bytes, one per frame; the content determines the cuts
 *                          └─► nodes of up to 306 references, level by level ──► root
 *   root  ──► ObjectReader ──► any range of bytes; each frame on the way is compared with its digest
 *
 *   file, 0..12,272 bytes     [VF level 0: the bytes]
 *   file, longer              [VF level n] ─► … ─► [VF level 1] ─► chunk, chunk, chunk …
 *   directory                 [VD level n] ─► … ─► [VD level 0: entries] ─► files, directories, ordered maps
 * </pre>
 *
 * <p><b>References have a type, frames do not.</b> A digest is the plain hash of a frame, so a chunk can contain any
 * bytes, even those of a node. The reference to a frame determines what the frame must be:
 *
 * <ul>
 *   <li>Children of a {@code VF} node of level 1 are chunks. Children of every other node above level 0 are nodes of
 *       the next lower level.
 *   <li>A directory entry says whether its root is a file, a directory or an ordered map of {@code io.venation.tree}.
 *   <li>A root is always a node, also for an empty file. A caller that passes the digest of a chunk as a root therefore
 *       gets the chunk read as a node.
 * </ul>
 *
 * <p>The first bytes of a frame never decide its type. They are checked against the type in the reference.
 *
 * <p><b>Equal content has equal roots</b> on every machine, however it was written. Chunks and nodes end at positions
 * that depend on the content alone, unused bytes are zero, and directories are sorted by the bytes of the names. The
 * name, mode and time of a directory are in the entry that refers to it, not in the directory itself.
 *
 * <p><b>Every field of a frame is checked before it is used</b>: counts, sums of lengths, levels, the order and form of
 * names. {@link io.venation.object.ObjectFault} names the faults. {@link io.venation.object.internal.ObjectLayout#MAX_LEVEL}
 * limits the depth. Nothing limits the expanded size, because many parents can refer to the same child. Check the
 * length of an object from an untrusted source before you expand it.
 *
 * <p>Offsets and lengths are in bytes. Levels count from the leaves. A parameter {@code digest} is the absolute address of
 * a 32-byte digest. Files are read and written without allocation per frame; directory entries are values and allocate.
 */
package io.venation.object;
