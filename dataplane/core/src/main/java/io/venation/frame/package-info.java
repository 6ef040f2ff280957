/**
 * Defines the lattice frame, the sealed frame that carries it, and the arithmetic of the torus that it represents.
 *
 * <pre>
 *   LatticeFrame        12,288 bytes = 48 pages × 256 bytes
 *        │ sealed as
 *   SealedFrameLayout   envelope 32 ‖ receipt 128 ‖ lattice frame 12,288 = 12,448
 *
 *   LatticeCoordinates  sites of the torus, their distance, and the placement slot of a digest
 *   C768Schedule        the sites that each time slot activates, and the gossip targets of a page
 * </pre>
 *
 * <p>Definitions and test vectors: lattice model §1, §3, §4.
 *
 * <ul>
 *   <li>An <i>index</i> is the linear index of a site, 0..12,287.
 *   <li>A <i>slot</i> is a time slot of a cycle, 0..767. A <i>placement slot</i> is the site that a digest maps to.
 *   <li>An <i>offset</i> is in bytes. An <i>address</i> is an absolute off-heap address.
 *   <li>A <i>digest</i> is the 32-byte hash that identifies a frame. The lattice model calls it content address.
 * </ul>
 *
 * <p>All integers in the formats are little-endian. Everything here is static, exact and allocates nothing.
 */
package io.venation.frame;
