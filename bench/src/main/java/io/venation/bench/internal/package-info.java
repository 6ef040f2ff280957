/**
 * Benchmarks of the {@code venation bench} command. They measure the kernels, transports, store and ordered maps of
 * this project, and other libraries in the same run. Each result has a minimum and a maximum. No other module depends
 * on this one.
 */
package io.venation.bench.internal;
