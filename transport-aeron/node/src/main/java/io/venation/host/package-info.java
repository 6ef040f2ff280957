/**
 * Runs distributed protocols in a node of a network.
 *
 * <pre>
 *   other nodes ──► Peers ──► NodeThread ──► Overlay ──► ProtocolHost ──► Peers ──► other nodes
 *                                                             └──► NodeFiles: state on disk
 *   NodeClient  ──► Peers ──► Requests
 * </pre>
 *
 * <p>{@link io.venation.host.VenationNode} is a node, and {@link io.venation.host.NodeClient} controls one. Messages travel on the
 * TLS connection that two nodes need anyway. An idle Aeron stream for each neighbour would cost shared memory, and ten
 * datagrams a second.
 *
 * <p>Some nodes keep a ledger ({@link io.venation.host.ClusterLedger}). An Aeron Cluster orders its commands. The keys of the TLS
 * connections encrypt its datagrams.
 *
 * <p>This package contains the entry points, and the start of a node. The parts are below {@code io.venation.host.internal}.
 */
package io.venation.host;
