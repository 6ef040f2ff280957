/**
 * Passes frames from one thread to another, on Agrona's one-to-one ring buffer. Both threads seal and verify the frames
 * in place.
 *
 * <pre>
 *   producer: tryClaim ──► fill, seal ──► commit or abort
 *                 │
 *                 ▼  record = 12,480 = 195 × 64: the stride and alignment of an Aeron term
 *   +---------+------------+---------------------------------------------+---------+----
 *   | 8 header| 24 unused  | sealed frame 12,448                         | 8 header| …
 *   +---------+------------+---------------------------------------------+---------+----
 *                 ▲
 *   consumer: poll ──► runs of (address, stride, count) ──► each run is released as a whole
 * </pre>
 *
 * <p>If a record does not fit before the end of the ring, padding fills the rest and the record starts at the
 * beginning. An aborted frame becomes padding.
 */
package io.venation.ring;
