/** Scenarios and models of the store of a network. */
package io.venation.sim.internal.cam;
