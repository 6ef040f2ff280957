/**
 * Applies the keys of {@code io.venation.security} to sockets. The endpoints encrypt and decrypt each datagram where it meets the socket, so
 * all other parts work on plain datagrams.
 */
package io.venation.aeron.internal.encryption;
