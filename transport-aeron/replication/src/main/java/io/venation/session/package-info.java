/**
 * Connects two processes: handshake, versions, deadlines and failure reports of every protocol that uses the network.
 *
 * <p>A new protocol needs an SBE schema, a {@link io.venation.session.internal.Protocol} that describes it, and a {@link
 * io.venation.session.internal.SessionHandler} for each end. A client drives a {@link io.venation.session.ClientSession}. A
 * server drives a {@link io.venation.session.SessionServer}, which creates a handler for each client.
 *
 * <p>Each control message has a running digest over all earlier ones, so a message that was changed, lost or repeated is
 * rejected. The digest proves integrity and order, but not the identity of the sender.
 */
package io.venation.session;
