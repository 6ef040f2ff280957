/**
 * Serves the journals of a link with Kafka's protocol. A stream is a topic with one partition, and the number of a message is its offset.
 *
 * <pre>
 *   Connection ─► Requests ─► Produce, Fetch, Offsets, Metadata ─► Topic ─► TopicWriter, TopicReaders
 *                         └─► Groups, Positions
 * </pre>
 *
 * <p>Each connection has a thread that reads and appends, and one that waits and replies. A refusal travels as Kafka's own
 * {@link org.apache.kafka.common.errors.ApiException}. The codec of kafka-clients is not its public API, so the version is pinned.
 */
package io.venation.kafka.internal;
