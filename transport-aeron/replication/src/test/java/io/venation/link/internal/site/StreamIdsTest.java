package io.venation.link.internal.site;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch.Cause;
import io.venation.link.internal.write.Originals;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class StreamIdsTest {
    private static Lineage after(final Lineage list, final Cause cause, final long frame) {
        return list.with(
                list.last().next(new UUID(1, frame), new ChainPosition(frame, SegmentHeader.NO_HEAD), frame, cause));
    }

    @Test
    void shouldKnowOnlyTheStreamsFromBeforeATakeOverThatTheSiteHasRead() {
        final Lineage first = new SiteState(Originals.newHeader(8), false).lineage;
        final Lineage switched = after(first, Cause.SWITCHOVER, 3);
        final Lineage taken = after(switched, Cause.TAKE_OVER, 5);
        final UUID early = StreamIds.next(first.last().id());

        assertTrue(StreamIds.precedesTakeOver(early, taken, 5));
        assertFalse(StreamIds.precedesTakeOver(early, taken, 4));
        assertFalse(StreamIds.precedesTakeOver(early, switched, 5));
        assertFalse(StreamIds.precedesTakeOver(StreamIds.next(taken.last().id()), taken, 5));
        assertFalse(StreamIds.precedesTakeOver(new UUID(7, 8), taken, 5));
    }
}
