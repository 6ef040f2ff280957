/**
 * Measures frames between two threads:
 * {@code bench ring}, {@code ipc}, {@code udp}, {@code latency} and {@code monitoring}.
 */
package io.venation.bench.internal.stream;
