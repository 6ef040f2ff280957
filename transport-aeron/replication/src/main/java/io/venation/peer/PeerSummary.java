package io.venation.peer;

/**
 * Summarises the session of one peer with a served store.
 *
 * @param peer       its address.
 * @param questions  number of requests with a reply.
 * @param frameCount frames sent.
 * @param durationNs from its first packet to its end.
 * @param failure    reason for the end of the session; null if the peer ended it.
 */
public record PeerSummary(String peer, long questions, long frameCount, long durationNs, String failure) {}
