/** Parts that all benchmarks share: facts about the machine, statistics, output and child processes. */
package io.venation.bench.internal.measure;
