/**
 * Identifies nodes by their keys, and connects two nodes that trust each other.
 *
 * <pre>
 *   {@link io.venation.security.KeyDirectory}      the key of this node, and the list of nodes that it trusts
 *   {@link io.venation.security.internal.SecureListener}    accepts TLS connections of trusted nodes
 *   {@link io.venation.security.internal.SecureClient}      keeps a TLS connection to a listener
 *   {@link io.venation.security.internal.ConnectionKeys}    the keys that both ends derive from it, for datagrams
 * </pre>
 *
 * <p>The JDK provides TLS 1.3 and HKDF. The system's OpenSSL or libgcrypt encrypts datagrams. Without them, the JDK does.
 * There is no certificate authority: the certificates only carry the keys, and the list decides.
 */
package io.venation.security;
