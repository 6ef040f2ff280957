/**
 * Serves a store to other machines, and fetches from served stores.
 *
 * <p>{@link io.venation.peer.ServeAgent} serves a store. {@link io.venation.peer.StoreClient} requests frames from it by
 * digest, and {@link io.venation.peer.PeerStore} lets a replica follow it.
 */
package io.venation.peer;
