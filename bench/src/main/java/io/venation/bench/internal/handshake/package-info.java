/** Measures how fast a trusted node connects, also during a flood of connections: {@code bench handshake}. */
package io.venation.bench.internal.handshake;
