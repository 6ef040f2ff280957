package io.venation.security.internal;

/** The keys of one connection between two nodes, which both derive from one TLS handshake. Thread-safe. */
public interface ConnectionKeys {
    /** Returns the 32-byte AES key under which the endpoint with this number sends. */
    byte[] key(boolean isFromClient, int keyNumber);

    /**
     * Returns the name of the node at the other end, from the list of trusted nodes. It identifies the node, and stays
     * the same when the node replaces its key.
     */
    String peer();
}
