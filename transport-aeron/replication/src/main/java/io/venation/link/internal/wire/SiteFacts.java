package io.venation.link.internal.wire;

import io.venation.journal.internal.Fields;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Describes the directory of a stream to another site.
 *
 * @param id         random; {@link #NO_ID} if the directory has none.
 * @param ancestors  the {@link #tag}s of the directories from which this one was copied in turn, the latest first.
 * @param first      the directory has received all frames from here on. Its retention can have deleted some since.
 * @param provenance of its frames.
 */
public record SiteFacts(UUID id, List<Long> ancestors, long first, Provenance provenance) {
    public static final UUID NO_ID = new UUID(0, 0);

    /** The facts of a directory without an id. */
    public static final SiteFacts UNKNOWN = new SiteFacts(NO_ID, List.of(), 0, Provenance.ALL);

    private static final int ANCESTOR_LIMIT = 16;

    /** Returns 64 bits of the id, 0 without one. */
    public long tag() {
        return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
    }

    /** Returns the ancestors of a copy of this directory. */
    public List<Long> ancestorsOfCopy() {
        return Stream.concat(Stream.of(tag()), ancestors.stream())
                .filter(tag -> tag != 0)
                .limit(ANCESTOR_LIMIT)
                .toList();
    }

    public SiteFacts with(final Provenance other) {
        return new SiteFacts(id, ancestors, first, other);
    }

    public void write(final DataOutput out) throws IOException {
        Fields.writeId(out, id);
        out.writeByte(ancestors.size());
        for (final long ancestor : ancestors) {
            out.writeLong(ancestor);
        }
        out.writeLong(first);
        out.writeLong(provenance.end());
        out.writeLong(provenance.originalKey());
    }

    /** Reads facts, which can come from another site. */
    public static SiteFacts read(final DataInput in) throws IOException {
        final UUID id = Fields.readId(in);
        final List<Long> ancestors = new ArrayList<>();
        for (int count = in.readUnsignedByte(); count > 0; count--) {
            ancestors.add(in.readLong());
        }
        return new SiteFacts(
                id,
                List.copyOf(ancestors),
                Fields.readCount(in, Fields.SEQUENCE_LIMIT),
                new Provenance(Math.max(Provenance.NOTHING, in.readLong()), in.readLong()));
    }
}
