/** A ring of frames between two threads. */
package io.venation.ring.internal;
