package io.venation.link.internal.wire;

import io.venation.link.internal.Trust;

/**
 * Tells how much of a journal has come only through sites that may promote the stream. The site <i>vouches</i> for that part. No other
 * part may change an original, so a permission does not grow on the way.
 *
 * @param end         of that part; {@link #NOTHING} if even the epoch has come from another site.
 * @param originalKey of the original from which the rest has come, if only that original lacks the permission. Otherwise {@link Trust#NO_KEY}.
 */
public record Provenance(long end, long originalKey) {
    public static final long NOTHING = -1;
    public static final Provenance ALL = new Provenance(Long.MAX_VALUE, Trust.NO_KEY);

    /** Returns the end of the frames that a site may trust. An original may trust its own. */
    public long endFor(final Trust site) {
        return originalKey != Trust.NO_KEY && originalKey == site.ownKey() ? Long.MAX_VALUE : end;
    }

    /** Returns the provenance of a journal that ends before a frame, and continues with a source that has the same earlier frames. */
    public Provenance continuedBy(final Provenance source, final long next, final boolean isSameEpoch) {
        final long kept = isSameEpoch || source.end != NOTHING ? Math.min(end, next) : NOTHING;
        return new Provenance(Math.max(kept, source.end), source.originalKey);
    }

    /** Returns what holds whichever of two provenances is the true one. */
    public Provenance or(final Provenance other) {
        if (equals(ALL) || other.equals(ALL)) {
            return equals(ALL) ? other : this;
        }
        return new Provenance(Math.min(end, other.end), originalKey == other.originalKey ? originalKey : Trust.NO_KEY);
    }
}
