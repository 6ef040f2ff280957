/** Finds and repairs lost datagrams, with requests and parity, and omits the zeros at their ends. */
package io.venation.aeron.internal.repair;
