/** Knows the sites of one stream: the identity of this directory, and the identity, permissions, epoch and frames of each other one. */
package io.venation.link.internal.peer;
