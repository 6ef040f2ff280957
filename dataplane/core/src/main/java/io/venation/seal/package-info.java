/**
 * Seals and verifies batches of frames in place.
 *
 * <pre>
 *   claim ──► fill ──► FrameSealer.seal ──► publish ─ ─ ─► receive ──► FrameVerifier.verify ──► deliver
 *                      address, stride, count                         a bit for each valid frame,
 *                      one kernel call per batch                      a RejectReason for each other frame,
 *                                                                     recomputed digests in local memory
 * </pre>
 *
 * <p>Conventions:
 *
 * <ul>
 *   <li>{@code address} is the absolute address of the first sealed frame. {@code stride} is the number of bytes from
 *       the start of one sealed frame to the next: 12,480 in a term and in a ring.
 *   <li>Methods on the hot path return numbers: positions, counts, bit masks, {@link io.venation.seal.ResultCode}
 *       codes.
 *   <li>Invalid arguments throw an exception whose message contains {@code name=value}.
 *   <li>One thread uses an object at a time. Nothing is allocated after construction.
 * </ul>
 */
package io.venation.seal;
