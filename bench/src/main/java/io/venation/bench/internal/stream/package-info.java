/** Measures frames between two threads: {@code bench ring}, {@code ipc}, {@code udp} and {@code latency}. */
package io.venation.bench.internal.stream;
