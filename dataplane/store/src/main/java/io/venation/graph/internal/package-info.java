/** Walks over the frames that are reachable from a root. */
package io.venation.graph.internal;
