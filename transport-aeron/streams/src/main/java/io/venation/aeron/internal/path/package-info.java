/**
 * Carries Aeron's datagrams between two processes, through NAT, firewalls and tunnels.
 *
 * <pre>
 * publications ─► PathOutput ─┬─► PathSocket ═══ UDP ═══ PathSocket ─┬─► subscriptions
 *                             └─► Tunnel ═══════ TLS ═══════ Tunnel ─┘
 * </pre>
 *
 * <p>A {@link io.venation.aeron.internal.path.NetworkPath} chooses the address, the length of the datagrams, and the transport.
 */
package io.venation.aeron.internal.path;
