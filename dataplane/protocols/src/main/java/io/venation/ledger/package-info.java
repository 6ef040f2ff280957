/**
 * Lets several nodes keep one state. All commands have one order, each is applied once, and anyone can verify the results
 * offline.
 *
 * <pre>
 *   Ledger.submit ─► LedgerClient ─► LogFrame ─► the log of the members ─► ReplicatedStateMachine ─► StateMachine
 *        ▲                │                                                   │
 *        └── Outcome ─────┴──────────── Answer, CommitReceipt ◄───────────────┘
 * </pre>
 *
 * <p>The host provides the log: Aeron Cluster in {@code io.venation.host}, or {@code ModelLedger} in a
 * simulation. {@code io.venation.consensus} orders the commands of members that do not trust each other.
 *
 * <p>Conventions:
 *
 * <ul>
 *   <li>A height is one frame of commands, counted from 1. An index counts the commands of a frame from 0.
 *   <li>A member is a node that applies the log, and signs states. A state is certified if enough members have signed it:
 *       a majority, or f + 1 if f of them can lie.
 *   <li>An epoch is a period in which the members stay the same. Heights continue from one epoch to the next.
 *   <li>One thread uses an object at a time.
 * </ul>
 */
package io.venation.ledger;
