/**
 * Lets nodes agree on one ledger although they do not trust each other. Up to f of 3f + 1 members may do anything.
 *
 * <pre>
 *   SafetyRules ─► ReceiptConsensus ─► decided blocks ─► the ledger
 *                        └─► ByzantineDetector ─► Evidence against members that lie
 * </pre>
 *
 * <p>{@code docs/internals/consensus.md} describes the rules, and the reason for each of them.
 */
package io.venation.consensus.internal;
