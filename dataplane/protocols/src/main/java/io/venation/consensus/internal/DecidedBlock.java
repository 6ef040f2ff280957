package io.venation.consensus.internal;

import io.venation.receipt.Digest;

/**
 * A decided block. The ledger has applied it, and all before it.
 *
 * @param round  of the block; 0 at the beginning of the epoch.
 * @param block  its id.
 * @param timeMs its time.
 */
public record DecidedBlock(long round, Digest block, long timeMs) {}
