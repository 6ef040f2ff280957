/** Stores the record that decides on a failover, at a third place. */
package io.venation.link.internal.arbiter;
