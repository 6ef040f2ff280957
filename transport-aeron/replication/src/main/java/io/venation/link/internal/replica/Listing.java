package io.venation.link.internal.replica;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;

/**
 * What the list of the streams says of one stream that has an arbiter.
 *
 * @param epochId     the only one in which the stream acknowledges, apart from its continuations.
 * @param end         the set has had the frames before it.
 * @param isForming   whether the stream is new, and has acknowledged nothing.
 * @param directories the admitted ones, by the tag of their site. While that site is a member, its directory has each acknowledged message.
 */
public record Listing(UUID streamId, UUID epochId, long end, boolean isForming, Map<Long, Long> directories) {
    public Listing {
        directories = Collections.unmodifiableMap(new TreeMap<>(directories));
    }

    /** Returns the listing of a stream that only one directory has. */
    public static Listing of(
            final UUID streamId, final UUID epochId, final long end, final long site, final long directory) {
        return new Listing(streamId, epochId, end, false, Map.of(site, directory));
    }

    public boolean admits(final long site, final long directory) {
        return Objects.equals(directories.get(site), directory);
    }

    boolean admitsOnly(final long site, final long directory) {
        return directories.size() == 1 && admits(site, directory);
    }

    public Listing reaching(final UUID nextEpochId, final long nextEnd) {
        return new Listing(streamId, nextEpochId, nextEnd, isForming, directories);
    }
}
