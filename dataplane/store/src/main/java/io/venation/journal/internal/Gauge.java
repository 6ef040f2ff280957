package io.venation.journal.internal;

import io.venation.internal.codec.journal.JournalControlEncoder;

/** Names the numbers in the control file that only show or trigger work. Damage to them loses nothing. */
public enum Gauge {
    /** End of the last complete scrub, in ms since 1970; 0 if there was none. */
    SCRUBBED_MS(JournalControlEncoder.scrubbedMsEncodingOffset()),
    /** The frame at which the scrub continues. */
    SCRUB_SEQUENCE(JournalControlEncoder.scrubSequenceEncodingOffset()),
    /** Segments that the scrub has found damaged, and not yet repaired. */
    DAMAGED_SEGMENTS(JournalControlEncoder.damagedSegmentsEncodingOffset()),
    /** 1 + a damaged frame that waits for the repair of another segment; 0 if there is none. The scrub takes it. */
    OTHER_DAMAGE(JournalControlEncoder.otherDamageEncodingOffset()),
    /** Changes with the position of a shared consumer. */
    CONSUMER_CHANGES(JournalControlEncoder.consumerChangesEncodingOffset()),
    /** Messages that the retention has deleted before a site had them. */
    UNREPLICATED_DELETED(JournalControlEncoder.unreplicatedDeletedEncodingOffset()),
    /** Messages that the retention has deleted before a consumer had read them. */
    UNREAD_DELETED(JournalControlEncoder.unreadDeletedEncodingOffset()),
    /** What the source of a copy has announced, with a check; see {@link Watermark}. */
    SOURCE_WATERMARK(JournalControlEncoder.sourceWatermarkEncodingOffset()),
    /** Changes with the identity of this site, and with the provenance of its frames. */
    SITE_CHANGES(JournalControlEncoder.siteChangesEncodingOffset()),
    /** Changes with the position of any peer, so that a thread which is about to sleep misses none. */
    CONFIRMATIONS(JournalControlEncoder.confirmationsEncodingOffset()),
    /** See {@link Expiry}. */
    EXPIRED_END(JournalControlEncoder.expiredEndEncodingOffset()),
    /** The retention has looked for expired messages from before this time, in ms since 1970. */
    EXPIRY_CHECKED_MS(JournalControlEncoder.expiryCheckedMsEncodingOffset()),
    /** Tells when a process has last applied its limits, and has their hash. */
    LAST_RETENTION(JournalControlEncoder.lastRetentionEncodingOffset());

    /** In the file. */
    public final int offset;

    Gauge(final int fieldOffset) {
        offset = SegmentHeader.PAGE_LENGTH + fieldOffset;
    }
}
