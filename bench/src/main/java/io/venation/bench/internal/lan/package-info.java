/** Compares encrypted transfers on a virtual Ethernet with TLS over TCP and with plain Aeron: {@code bench lan}. */
package io.venation.bench.internal.lan;
