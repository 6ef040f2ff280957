/** Emulates a WAN, and compares transfers over it with TCP: {@code bench link}. */
package io.venation.bench.internal.wan;
