/**
 * Runs one Aeron Cluster for each epoch of a ledger, and verifies its logs. The keys of the TLS connections encrypt
 * its datagrams. No other part uses Aeron Cluster or Aeron Archive.
 */
package io.venation.host.internal.cluster;
