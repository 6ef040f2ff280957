package io.venation.link.internal.site;

import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.control.ControlPosition;
import java.util.UUID;

/** Makes the ids of the streams that an original of the list creates. Each site can tell from such an id in which epoch of the list that was. */
final class StreamIds {
    private static final long VERSION_BITS = 0xf000;

    /** A UUID with this version has a layout of its own. */
    private static final long CUSTOM_VERSION = 0x8000;

    private StreamIds() {}

    /** Returns a new id for a stream that is created in an epoch of the list. */
    static UUID next(final UUID listEpoch) {
        return of(listEpoch, UUID.randomUUID().getLeastSignificantBits());
    }

    private static UUID of(final UUID listEpoch, final long random) {
        final long hash = ControlPosition.mix(listEpoch.getLeastSignificantBits(), random);
        return new UUID((hash & ~VERSION_BITS) | CUSTOM_VERSION, random);
    }

    /** Returns whether a site has taken the list over since a stream was created, and has done that at or before a frame of the list. */
    static boolean precedesTakeOver(final UUID streamId, final Lineage list, final long frame) {
        return list.epochs().stream()
                .dropWhile(epoch ->
                        !of(epoch.id(), streamId.getLeastSignificantBits()).equals(streamId))
                .skip(1)
                .anyMatch(epoch -> epoch.cause() == StreamEpoch.Cause.TAKE_OVER && epoch.sequence() <= frame);
    }
}
