/**
 * Transfers files and objects as sealed frames.
 *
 * <pre>
 * sender                                                                    receiver
 * FileTreeWalk ─► OutboundFiles ══ control stream: FileBegin, FileEnd … ══► InboundFiles ─► TargetFileTree
 *                     └─────────── frame stream: only sealed frames ══════►   │ verify, write, fsync, rename
 *                     ◄═══════════ reply stream: Complete ════════════════════┘
 * </pre>
 *
 * <p>A receiver with a store receives objects instead of files. The sender splits the source as {@link
 * io.venation.file.FileTreeImporter} does for a local store, and offers the digests of the frames ({@code Offer}). The
 * receiver requests the frames that it lacks ({@code OfferReply}), and only these are sent.
 *
 * <p>Aeron does not order the frame stream relative to the control stream. The receiver therefore polls only frames of
 * the file that the control stream has announced, and reads the next control message when those frames have arrived.
 */
package io.venation.transfer;
