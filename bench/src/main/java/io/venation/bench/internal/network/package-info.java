/**
 * Measures the broadcast, the store and the proof of work of a network:
 * {@code bench nodes}, {@code network} and {@code work}.
 */
package io.venation.bench.internal.network;
