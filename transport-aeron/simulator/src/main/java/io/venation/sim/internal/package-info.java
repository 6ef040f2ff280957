/**
 * Runs protocols in a simulated network that fails often. A seed repeats a run exactly.
 *
 * <pre>
 *   Simulation ──► World(seed, faults) ──► SimulatedNode × n ──► Protocol
 *       │             events in virtual time; loses, delays, cuts, crashes, lies
 *       └──► Scenario: starts the nodes, makes requests, checks what must always hold
 * </pre>
 *
 * <p>After the faults, the network heals and all nodes run again. Every request must then complete. See {@code
 * docs/internals/simulator.md} for a complete example.
 */
package io.venation.sim.internal;
