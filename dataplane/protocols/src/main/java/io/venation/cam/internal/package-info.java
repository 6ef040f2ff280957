/** The protocol that stores frames at the nodes of a network: placement, repair and the ledger of shards. */
package io.venation.cam.internal;
