/** Measures encrypted messages between two hosts, beside plain Aeron. {@code docs/internals/benchmarks.md} has the method. */
package io.venation.bench.internal.hosts;
