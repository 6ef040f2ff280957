package io.venation.journal.internal;

import java.util.stream.Stream;

/** Lists the valid pairs of version and content in a header page. All segments of a journal have the same one, except that older ones can lack blocks. */
public enum SegmentFormat {
    PADDED_BYTES(1, StreamContent.BYTES),
    PACKED_BYTES(2, StreamContent.BYTES),
    PACKED_MESSAGES(2, StreamContent.MESSAGES),
    /** Has the layout of version 2. Releases that would step over blocks refuse it. */
    PACKED_BLOCKS(3, StreamContent.MESSAGES);

    public final int version;
    public final StreamContent content;

    SegmentFormat(final int version, final StreamContent content) {
        this.version = version;
        this.content = content;
    }

    /** Returns the byte of the header that format 1 has reserved. */
    short contentCode() {
        return (short) (content == StreamContent.MESSAGES ? 1 : 0);
    }

    /** Returns the format with a version and a content, or null. */
    static SegmentFormat of(final int version, final int contentCode) {
        return Stream.of(values())
                .filter(format -> format.version == version && format.contentCode() == contentCode)
                .findAny()
                .orElse(null);
    }
}
