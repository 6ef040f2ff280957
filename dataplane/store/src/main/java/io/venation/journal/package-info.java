/**
 * Keeps a stream of sealed frames in files, in order.
 *
 * <pre>
 *   FrameJournal ──► segment files ──► JournalReader     any number, in any process
 *        │     JournalCommit forces them and deletes old ones
 *        └─────► JournalControl: positions, and the state of the copies at other sites
 * </pre>
 *
 * <p>A store keeps equal frames once and finds them by digest. A journal keeps each frame of a stream, and finds it by
 * sequence.
 */
package io.venation.journal;
