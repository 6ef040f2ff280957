/** Measures ledgers, also during faults: {@code bench ledger}, {@code cut} and {@code transactions}. */
package io.venation.bench.internal.ledger;
