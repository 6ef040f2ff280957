/**
 * Defines what rings, streams and journals of messages have in common.
 *
 * <pre>
 *   any threads ── offer ──► queue ── pack, seal ──► frames ── verify, unpack ──► handler
 * </pre>
 *
 * <p>Short messages share a frame, and a long one spans frames. A lone message leaves at once, and frames fill under load. A handler
 * sees only whole, verified messages. Nothing is allocated for a message.
 */
package io.venation.message;
