/** Finds the paths of a snapshot that damage affects. */
package io.venation.snapshot.internal;
