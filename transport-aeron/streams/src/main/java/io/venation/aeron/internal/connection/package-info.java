/** Connects the TLS connection to a peer with its keys and its path, and admits the streams of an encrypted receiver. */
package io.venation.aeron.internal.connection;
