/** The layout of a frame and its lattice, and the access to memory outside the heap. */
package io.venation.frame.internal;
