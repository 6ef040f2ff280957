package io.venation.link.internal.site;

import io.venation.link.internal.arbiter.Arbiter;

/**
 * Contains the settings of automatic failover.
 *
 * @param name      a hash of the record's key, which is odd. Sites compare it.
 * @param minimum   size of an in-sync set that acknowledges.
 * @param silenceNs after which a site counts as lost.
 */
public record ArbiterSettings(Arbiter arbiter, int name, int minimum, long silenceNs) {}
