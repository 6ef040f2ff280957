package io.venation.link.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.Members;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.Generations;
import io.venation.link.internal.arbiter.RecordClient.Answer;
import io.venation.link.internal.write.Originals;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class GroupReplicaTest {
    private static final long OWN = 1;
    private static final long OTHER = 2;
    private static final long END = 5;
    private static final UUID NEXT_EPOCH = new UUID(1, 2);

    private final SegmentHeader header = Originals.newHeader(8);
    private GroupReplica replica = new GroupReplica(1, () -> NEXT_EPOCH);
    private SiteState state = new SiteState(header, false);
    private Row row;
    private Standing streams = new Standing(true, Map.of(), Set.of(), Set.of(OTHER), Set.of(OTHER), END);
    private GroupSituation.Site other = new GroupSituation.Site(END, false, false);
    private long peerGeneration;

    private GroupSituation situation() {
        final GroupSituation.Peer peer =
                new GroupSituation.Peer(Sites.report(new SiteState(header, true), false, peerGeneration), true);
        return new GroupSituation(state, OWN, END, row, streams, Map.of(OTHER, other), List.of(peer), peerGeneration);
    }

    private GroupEffect step(final GroupEvent event) {
        replica.step(new GroupEvent.Turn(), situation());
        return replica.step(event, situation());
    }

    private Members answer(final Answer answer) {
        if (step(new GroupEvent.Answered(answer, Members.NONE.health())) instanceof GroupEffect.Store store) {
            state.members = store.members();
        }
        return state.members;
    }

    private Row propose() {
        return assertInstanceOf(GroupEffect.Propose.class, step(new GroupEvent.Idle(true)))
                .row();
    }

    private Row rowOf(final UUID epochId, final List<Long> members) {
        return new Row(header.streamId(), Generations.next(0, epochId, members), epochId, END, members);
    }

    private void read(final Long... members) {
        row = rowOf(state.epoch().id(), List.of(members));
        answer(Answer.READ);
    }

    @Test
    void shouldAwaitADroppedMemberUntilItsOwnRequestIsConfirmed() {
        read(OWN, OTHER);
        other = new GroupSituation.Site(END, true, false);
        row = propose();

        assertEquals(List.of(OWN), row.members());
        assertEquals(List.of(OTHER), answer(Answer.READ).awaited());
        assertEquals(List.of(), answer(Answer.CONFIRMED).awaited());
    }

    @Test
    void shouldKeepASilentMemberAtTheMinimumAndRefuseTheWriters() {
        replica = new GroupReplica(2, () -> NEXT_EPOCH);
        other = new GroupSituation.Site(END, true, false);
        read(OWN, OTHER);

        assertEquals(row, propose());
        assertEquals(1, state.members.size());
    }

    @Test
    void shouldRecordASiteOnlyWhenItIsAwaitedAndHasCaughtUp() {
        read(OWN);
        state.members = assertInstanceOf(GroupEffect.Await.class, step(new GroupEvent.Applied(List.of(OTHER))))
                .members();
        assertEquals(List.of(OWN), propose().members(), "the write can have failed");

        step(new GroupEvent.Awaited(OTHER));
        other = new GroupSituation.Site(END - 1, false, false);
        assertEquals(List.of(OWN), propose().members());

        other = new GroupSituation.Site(END, false, false);
        assertEquals(List.of(OWN, OTHER), propose().members());
    }

    @Test
    void shouldKeepTheSetWhileAnotherSiteLeadsAStream() {
        read(OWN, OTHER);
        other = new GroupSituation.Site(END, true, false);
        streams = Standing.UNKNOWN;

        assertEquals(row, propose());
    }

    @Test
    void shouldLetOnlyAnIntactMemberTakeOver() {
        state = new SiteState(header, true);
        read(OTHER);
        assertEquals(new GroupEffect.None(), step(new GroupEvent.Deserted(true)));

        state.members = null;
        read(OTHER, OWN);
        assertEquals(new GroupEffect.None(), step(new GroupEvent.Deserted(false)));
        final Row seized = assertInstanceOf(GroupEffect.Propose.class, step(new GroupEvent.Deserted(true)))
                .row();
        assertEquals(
                List.of(NEXT_EPOCH, END, List.of(OWN)), List.of(seized.epochId(), seized.position(), seized.members()));
    }

    @Test
    void shouldWriteALostRowAgainOnlyWhenThePeerRefusesAllEarlierOnes() {
        read(OWN, OTHER);
        final Row lost = row;
        peerGeneration = lost.generation();
        row = null;
        final long series = answer(Answer.READ).generation();
        assertEquals(Generations.nextStart(lost.generation()), series);
        assertNull(propose());

        peerGeneration = series;
        assertTrue(Generations.admits(series, propose().generation()));
    }

    @Test
    void shouldNotTakeARowForLostThatAPeerHasSeenDuringTheRequest() {
        final Row landed = rowOf(state.epoch().id(), List.of(OWN));
        peerGeneration = landed.generation();
        assertEquals(0, answer(Answer.READ).generation());
        assertEquals(Generations.nextStart(0), answer(Answer.READ).generation(), "a later request lacks it too");
    }

    private void assertRefused(final GroupEffect effect, final String rule) {
        final GroupEvent event = new GroupEvent.Answered(Answer.READ, Members.NONE.health());
        final String error = assertThrows(
                        IllegalStateException.class, () -> GroupInvariants.check(event, situation(), effect))
                .getMessage();
        assertTrue(error.startsWith(rule), error);
    }

    @Test
    void shouldRefuseEffectsThatCanLoseMessages() {
        read(OWN, OTHER);
        assertRefused(
                new GroupEffect.Store(state.members.withSet(2, List.of()), false), "an original that acknowledges");
        assertRefused(new GroupEffect.Store(state.members.withSet(0, List.of()), false), "only a confirmed request");
        assertRefused(new GroupEffect.Store(Members.NONE, false), "the stored generation");

        final long later = Generations.nextStart(0);
        assertRefused(
                new GroupEffect.Propose(new Row(row.link(), later, row.epochId(), END, List.of(OWN, 3L))),
                "the original awaits");
        assertRefused(
                new GroupEffect.Propose(new Row(row.link(), later, NEXT_EPOCH, END, row.members())),
                "only a member takes over");
    }
}
