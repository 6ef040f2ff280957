/** Connects a node to other nodes and to users over TLS. Contains the codecs and timeouts that both ends share. */
package io.venation.host.internal.connection;
