package io.venation.link.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.Generations;
import io.venation.link.internal.write.Originals;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StreamReplicaTest {
    private static final long OWN = 1;
    private static final long OTHER = 2;
    private static final long OWN_DIRECTORY = 11;
    private static final long OTHER_DIRECTORY = 12;
    private static final long NEW_DIRECTORY = 13;
    private static final long END = 5;
    private static final UUID NEXT_EPOCH = new UUID(1, 2);
    private static final Map<Long, Long> ALONE = Map.of(OWN, OWN_DIRECTORY);
    private static final Map<Long, Long> BOTH = Map.of(OWN, OWN_DIRECTORY, OTHER, OTHER_DIRECTORY);

    private final StreamReplica replica = new StreamReplica(1);
    private final SiteState list = new SiteState(Originals.newHeader(8), false);
    private final SiteState state = new SiteState(Originals.newHeader(8), false);
    private List<Long> others = List.of(OTHER);
    private Listing listing = listingOf(BOTH);
    private boolean isCommitted = true;
    private StreamSituation.Progress progress = new StreamSituation.Progress(END, true, true);

    private Listing listingOf(final Map<Long, Long> directories) {
        return new Listing(state.streamId(), state.epoch().id(), 0, false, directories);
    }

    private StreamSituation situation() {
        final List<Long> sites = Stream.concat(Stream.of(OWN), others.stream()).toList();
        final UUID epochId = list.epoch().id();
        final Row row = new Row(list.streamId(), Generations.next(0, epochId, sites), epochId, 0, sites);
        list.members = Members.NONE.withSet(sites.size(), others);
        final StreamSituation.Group group = new StreamSituation.Group(list, OWN, 0, row, others, Set.of());
        return new StreamSituation(
                state, OWN_DIRECTORY, END, group, listing, isCommitted, null, Map.of(OTHER, progress));
    }

    private StreamEffect step(final StreamEvent event) {
        replica.step(new StreamEvent.Turn(), situation());
        return replica.step(event, situation());
    }

    private Members settle() {
        if (step(new StreamEvent.Settle(Members.NONE.health(), false)) instanceof StreamEffect.Store store) {
            state.members = store.members();
            state.isSettled = true;
        }
        return state.members;
    }

    /** Returns the listing after the proposal of an idle original. */
    private Listing propose() {
        return step(new StreamEvent.Idle(false, false)) instanceof StreamEffect.Propose(Listing next) ? next : listing;
    }

    @Test
    void shouldAcknowledgeOnlyWithACommittedListingThatAdmitsEachMember() {
        listing = listingOf(ALONE);
        assertFalse(settle().isComplete());

        listing = listingOf(BOTH);
        isCommitted = false;
        assertFalse(settle().isComplete());

        isCommitted = true;
        assertEquals(2, settle().size());
        assertEquals(List.of(OTHER_DIRECTORY), settle().awaited());
    }

    @Test
    void shouldNotAcknowledgeInAnotherEpochThanTheListedOne() {
        assertTrue(settle().isComplete());
        listing = listing.reaching(NEXT_EPOCH, END);
        assertFalse(settle().isComplete());
    }

    @Test
    void shouldAdmitADirectoryOnlyAfterItIsAwaitedAndHasCaughtUp() {
        settle();
        step(new StreamEvent.Applied(OTHER, NEW_DIRECTORY));
        step(new StreamEvent.Awaited(END, 1)); // too early, because no writer awaits it yet
        assertEquals(List.of(OTHER_DIRECTORY, NEW_DIRECTORY), settle().awaited());
        assertEquals(BOTH, propose().directories());

        step(new StreamEvent.Awaited(END, 2));
        for (final StreamSituation.Progress behind : List.of(
                new StreamSituation.Progress(END - 1, true, true),
                new StreamSituation.Progress(END, false, true),
                new StreamSituation.Progress(END, true, false))) {
            progress = behind;
            assertEquals(BOTH, propose().directories());
        }
        progress = new StreamSituation.Progress(END, true, true);
        assertTrue(propose().admits(OTHER, NEW_DIRECTORY));
    }

    @Test
    void shouldAwaitAReplacedDirectoryUntilTheListingWithoutItIsCommitted() {
        settle();
        listing = listingOf(Map.of(OWN, OWN_DIRECTORY, OTHER, NEW_DIRECTORY));
        isCommitted = false;
        assertEquals(List.of(OTHER_DIRECTORY, NEW_DIRECTORY), settle().awaited());

        isCommitted = true;
        assertEquals(List.of(NEW_DIRECTORY), settle().awaited());
    }

    @Test
    void shouldStayAloneUntilANewStreamHasItsSet() {
        final StreamEvent settle = new StreamEvent.Settle(Members.NONE.health(), false);
        others = List.of();
        list.watermark = 0;
        state.watermark = Watermark.ALL;
        listing = new Listing(state.streamId(), state.epoch().id(), 0, true, ALONE);
        assertFalse(assertInstanceOf(StreamEffect.Store.class, step(settle)).endsAlone());

        listing = propose();
        assertTrue(assertInstanceOf(StreamEffect.Store.class, step(settle)).endsAlone());
    }

    @Test
    void shouldListAStreamWithFramesOnlyIfNoPeerDisputesIt() {
        listing = null;
        assertInstanceOf(StreamEffect.None.class, step(new StreamEvent.Idle(false, false)));
        assertEquals(
                new StreamEffect.Propose(
                        Listing.of(state.streamId(), state.epoch().id(), END, OWN, OWN_DIRECTORY)),
                step(new StreamEvent.Idle(false, true)));
    }

    @Test
    void shouldTakeAStreamOverOnlyAsTheOnlyMemberAndWithAnAdmittedDirectory() {
        final StreamEvent deserted = new StreamEvent.Deserted(NEXT_EPOCH);
        assertThrows(IllegalStateException.class, () -> step(deserted));

        others = List.of();
        assertEquals(new StreamEffect.Propose(listingOf(ALONE).reaching(NEXT_EPOCH, 0)), step(deserted));

        listing = listingOf(Map.of(OWN, NEW_DIRECTORY));
        assertThrows(IllegalStateException.class, () -> step(deserted));
    }
}
