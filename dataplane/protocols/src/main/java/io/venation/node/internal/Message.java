package io.venation.node.internal;

/**
 * A message between two nodes, or the durable state of a node. Each protocol has one sealed interface of messages, which
 * extends this one. Its messages are immutable records.
 */
public interface Message {}
