/** Tests the state machine of a ledger in a simulated network that fails often. */
package io.venation.sim;
