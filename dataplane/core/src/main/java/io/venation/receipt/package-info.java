/**
 * Defines receipts, which describe sealed frames in 128 bytes, and the hash chain over them.
 *
 * <pre>
 *   lattice frame ──► R96 digest ─┐
 *                 └─► digest ─────┴─► receipt ──SHA3──► receipt id ──SHA3──► chain head c_k
 *                                                                c_{k−1} ──────┘
 *   hot path:    ReceiptFlyweight reads and writes the fields at an address
 *   other code:  Receipt and Digest (records)
 *   Suite:       one byte that names the R96 rule and the hash function of the digest
 * </pre>
 *
 * <p>Definitions and test vectors: lattice model §6, §7. The witness head is zero in transit; both ends compute the
 * chain from the receipt ids. The sequence counts the frames of a transfer or stream from 0. The head c_k covers k
 * receipts; the last one has sequence k − 1.
 */
package io.venation.receipt;
