/**
 * Gives an application a replicated log. Start with {@link io.venation.log.Site}.
 *
 * <pre>
 *  any threads ── append ──► journal ══ link ══► journal of another site
 *        ▲                      │  ◄── durable there ──┘
 *        └── future ────────────┴── acknowledged messages ──► Cursor
 * </pre>
 *
 * <p>A log is a stream of the {@linkplain io.venation.link link}, so the commands and Kafka's clients can use the same journals. One site
 * has its <i>original</i> (the primary), and the others have <i>copies</i> (replicas).
 */
package io.venation.log;
