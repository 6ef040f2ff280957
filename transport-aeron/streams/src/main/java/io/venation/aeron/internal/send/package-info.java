/**
 * Sends streams at the rate of their line.
 *
 * <pre>
 * SendPacing ─┬─ PacedSendEndpoint   one per socket
 *             └─ PacedFlow           one per stream ─► LineOutput ─► socket or path
 *                └─ LineRate  ◄── LineReport and requests of the receiver
 * </pre>
 */
package io.venation.aeron.internal.send;
