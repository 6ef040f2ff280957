/**
 * Measures stores, ordered maps and file copies:
 * {@code bench store}, {@code sync}, {@code tree} and {@code replicate}.
 */
package io.venation.bench.internal.store;
