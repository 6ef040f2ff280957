/** Scenarios of ledgers, and the model that replaces Aeron Cluster in them. */
package io.venation.sim.internal.ledger;
