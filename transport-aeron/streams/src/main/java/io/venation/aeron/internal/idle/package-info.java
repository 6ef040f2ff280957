/** Decides how the driver's threads wait: for a datagram under a light load, and for a fixed time under a heavy one. */
package io.venation.aeron.internal.idle;
