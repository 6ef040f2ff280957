/**
 * Copies roots between stores, follows the log of another store, and reconciles two stores.
 *
 * <ul>
 *   <li>{@link io.venation.replica.internal.ReplicaFetch} copies all frames reachable from a root, and verifies them.
 *   <li>{@link io.venation.replica.StoreFollower} follows the log of another store.
 *   <li>{@link io.venation.replica.internal.StoreReconciliation} finds the differences between two stores in few messages:
 * </ul>
 *
 * <pre>
 *   A: sorted digests                                 B: sorted digests
 *   [──────d0──────|──────d1──────| … ] ─────────►    compares the hashes d0, d1, … and splits ranges that differ
 *                        ◄─────────────────────────   [ skip | d0 d1 d2 … | skip ]
 *   …until a range is small: lists its digests ────►  finds the digests that one side lacks
 *                        ◄─────────────────────────   [ skip | extra digests | skip ]
 * </pre>
 *
 * <p>The package uses no sockets, threads or clocks. The caller transports the messages and passes in the time. All
 * classes work on any {@link io.venation.store.LocalStore}, so that replication also runs in a simulator.
 */
package io.venation.replica;
