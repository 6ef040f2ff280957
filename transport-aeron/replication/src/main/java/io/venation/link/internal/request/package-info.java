/**
 * Carries the requests of commands to the site that runs a stream, and its answers back.
 *
 * <pre>
 *   command                       DIR/run/socket                      site
 *   Requests.trySend ── Request ───────────────────────────────────►  Call
 *   Reply.poll       ◄──────────────────────────────────── Answer ──  Call.answer
 *   Reply.close      ── end of the connection ─────────────────────►  Call.isWithdrawn
 * </pre>
 *
 * <p>A request counts only while its connection lasts. So a killed command leaves no permission behind.
 */
package io.venation.link.internal.request;
