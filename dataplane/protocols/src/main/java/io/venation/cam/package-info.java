/**
 * Stores each frame on several nodes.
 *
 * <pre>
 *   digest ─ placement slot ─► shard ─► holders        ShardMap: every node has the same one
 *   members, loads ─► next map                         ReceiptSharding: moves and splits shards
 *   put ─► all holders ─► signatures of a majority     StoreNode: also repairs, copies and frees frames
 * </pre>
 *
 * <p>The ledger has the root of the current map. So every node finds any frame without a query.
 */
package io.venation.cam;
