/** The scenario of a ledger with Byzantine members. */
package io.venation.sim.internal.consensus;
