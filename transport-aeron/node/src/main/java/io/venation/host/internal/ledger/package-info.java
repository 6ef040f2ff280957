/**
 * Runs the main ledger and the named ledgers: their commands, states, members and transactions. {@code HostedLedger}
 * assembles one ledger. The part {@code cluster} or {@code byzantine} orders its commands.
 */
package io.venation.host.internal.ledger;
