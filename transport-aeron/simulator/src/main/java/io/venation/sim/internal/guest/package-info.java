/** The scenario of guests with proofs of work. */
package io.venation.sim.internal.guest;
