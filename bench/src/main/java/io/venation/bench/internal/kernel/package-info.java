/** Measures the hash kernels and other hash libraries: {@code bench kernels}, {@code plot} and {@code scaling}. */
package io.venation.bench.internal.kernel;
