/** The layout and the rules of the nodes of an ordered map. */
package io.venation.tree.internal;
