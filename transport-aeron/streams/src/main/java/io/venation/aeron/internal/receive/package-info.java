/** Protects a driver from hostile datagrams, and reports arrivals and gaps to the senders. {@link io.venation.aeron.internal.receive.ReceiveGuard} shows the parts. */
package io.venation.aeron.internal.receive;
