/**
 * Decides on the promotions of one stream at one site, without I/O or a clock. The site tells {@link
 * io.venation.link.internal.replica.Replica} each {@link io.venation.link.internal.replica.Event}, and carries out the {@link
 * io.venation.link.internal.replica.Effect}s that it returns.
 *
 * <pre>
 *   copy: Candidacy                                   original: Handover
 *   catches up, then reports a request        ─────►  stops its writer
 *                                                     becomes a copy, and grants an epoch at its last frame
 *   has all frames: enters that epoch         ◄─────  reports the grant
 *   reports the new epoch                     ─────►  follows
 * </pre>
 *
 * <p>Each step is durable before it is reported. Only the grant makes a new original, and it ends the old one in the same write.
 *
 * <p>With an arbiter, {@link io.venation.link.internal.replica.GroupReplica} decides on the in-sync set of all streams in the same way,
 * and a {@link io.venation.link.internal.replica.StreamReplica} on the directories for which each stream waits.
 */
package io.venation.link.internal.replica;
