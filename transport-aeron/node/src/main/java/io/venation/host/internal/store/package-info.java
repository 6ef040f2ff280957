/**
 * Stores the frames of a network. {@code NetworkStore} holds the shards of a node. {@code NetworkStoreClient} reads and writes
 * through it, in the same process or over a connection.
 */
package io.venation.host.internal.store;
