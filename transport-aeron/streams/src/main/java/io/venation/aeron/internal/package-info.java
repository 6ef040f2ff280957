/**
 * Contains the transport below all streams. Not for users. Each part uses only the parts above it, and the helpers for Aeron in this package.
 *
 * <pre>
 * socket       batches of datagrams, and options that the JDK lacks
 * idle         how the driver's threads wait
 * path         NAT, MTU search, and the fallback to TCP
 * encryption   the keys of a socket, and the decryption of datagrams
 * congestion   the rate and the window of a line
 * repair       requests for gaps, parity, and omitted zeros
 * send         the endpoints that pace streams
 * receive      the endpoints that guard the driver
 * driver       assembles a media driver from these parts
 * stream       verification, counters and closing for the ends of streams
 * connection   the TLS connections of sessions and of encrypted streams
 * </pre>
 */
package io.venation.aeron.internal;
