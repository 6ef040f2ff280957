/** Runs the production code of a link on simulated disks, channels and clocks, and checks its guarantees. */
package io.venation.link.internal.sim;
