/** The scenario of nodes that join and broadcast. */
package io.venation.sim.internal.overlay;
