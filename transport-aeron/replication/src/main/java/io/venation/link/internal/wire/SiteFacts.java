package io.venation.link.internal.wire;

import io.venation.journal.internal.Fields;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.UUID;

/**
 * Describes the directory of a stream to another site.
 *
 * @param id         random; {@link #NO_ID} if the directory has none.
 * @param parent     the {@link #tag} of the directory from which this one was copied, or 0.
 * @param first      the directory has received all frames from here on. Its retention can have deleted some since.
 * @param provenance of its frames.
 */
public record SiteFacts(UUID id, long parent, long first, Provenance provenance) {
    public static final UUID NO_ID = new UUID(0, 0);

    /** What is assumed of an earlier release. */
    public static final SiteFacts UNKNOWN = new SiteFacts(NO_ID, 0, 0, Provenance.ALL);

    /** Returns 64 bits of the id, 0 without one. */
    public long tag() {
        return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
    }

    public SiteFacts with(final Provenance other) {
        return new SiteFacts(id, parent, first, other);
    }

    public void write(final DataOutput out) throws IOException {
        Fields.writeId(out, id);
        out.writeLong(parent);
        out.writeLong(first);
        out.writeLong(provenance.end());
        out.writeLong(provenance.originalKey());
    }

    /** Reads facts, which can come from another site. */
    public static SiteFacts read(final DataInput in) throws IOException {
        return new SiteFacts(
                Fields.readId(in),
                in.readLong(),
                Fields.readCount(in, Fields.SEQUENCE_LIMIT),
                new Provenance(Math.max(Provenance.NOTHING, in.readLong()), in.readLong()));
    }
}
