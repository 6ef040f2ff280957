/** Runs several benchmarks together, and compares runs: {@code bench all}, {@code compare} and {@code guard}. */
package io.venation.bench.internal.survey;
