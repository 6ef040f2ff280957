/**
 * The parts of a node. They can change in each release. Each part uses only those above it in this table.
 *
 * <pre>
 *   part         job                                     entry points in io.venation.host
 *   runtime      threads, signatures, files              NodeDirectory, Invitation
 *   connection   TLS connections, codecs, timeouts       NodeClient
 *   cluster      logs on Aeron Cluster
 *   byzantine    Byzantine consensus, evidence
 *   ledger       commands, states, members               ClusterLedger, Transactions
 *   store        shards, uploads, sweeps                 DistributedCAM
 *   guest        guests of a public network
 *   request      requests of operators and new nodes
 * </pre>
 *
 * <p>{@code VenationNode} creates and connects the parts, and none of them uses it. If a part must call a later one, it
 * declares an interface. This package itself contains only a switch for trials.
 */
package io.venation.host.internal;
