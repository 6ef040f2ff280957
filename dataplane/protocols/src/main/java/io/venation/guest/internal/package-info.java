/**
 * Admits strangers to a public network as guests. They show a proof of work instead of a secret.
 *
 * <pre>
 *   first state of a day ─► beacon ─► ProofOfWork ─► Guests: up to two shares of the places for each page
 *                                     minutes of work     microseconds for a check
 * </pre>
 *
 * <p>A guest can read, and hold extra copies of frames. It is no member of the network, of the ledger or of a shard.
 */
package io.venation.guest.internal;
