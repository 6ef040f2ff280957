package io.venation.journal.internal;

import io.venation.receipt.Digest;

/**
 * A position in a journal. The API returns it as {@code JournalControl.Position}, which the parts below that class cannot use.
 *
 * @param sequence  of the next frame.
 * @param chainHead head of the receipt chain before it.
 */
public record ChainPosition(long sequence, Digest chainHead) {}
