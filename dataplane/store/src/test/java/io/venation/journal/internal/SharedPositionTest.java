package io.venation.journal.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the merge of the positions of a shared consumer. */
final class SharedPositionTest {
    private static final UUID EPOCH = new UUID(1, 2);

    private static SharedPosition commit(final long next, final SharedPosition former, final long site) {
        return SharedPosition.of(next, EPOCH, 0).after(former, site);
    }

    /** A commit of the model, with all commits that its site knew. */
    private record Commit(long next, BitSet past) {}

    @Test
    void shouldConvergeAndNeverPassACommitThatNoOtherHasSuperseded() throws IOException {
        for (int seed = 0; seed < 500; seed++) {
            final SplittableRandom random = new SplittableRandom(seed);
            final int count = random.nextInt(2, 6);
            final List<Commit> commits = new ArrayList<>(List.of(new Commit(0, new BitSet())));
            final SharedPosition[] sites = new SharedPosition[count];
            Arrays.fill(sites, commit(0, null, 0));
            final BitSet[] known = Stream.generate(() -> BitSet.valueOf(new long[] {1}))
                    .limit(count)
                    .toArray(BitSet[]::new);
            for (int step = 0; step < 60; step++) {
                final int site = random.nextInt(count);
                final int other = random.nextInt(count);
                if (random.nextInt(3) == 0) {
                    sites[site] = commit(random.nextInt(1_000), sites[site], site);
                    commits.add(new Commit(sites[site].next(), (BitSet) known[site].clone()));
                    known[site].set(commits.size() - 1);
                } else {
                    final SharedPosition merged = sites[site].merge(
                            SharedPosition.read(Fields.decoder(Fields.encode(sites[other]::write)), 0));
                    assertEquals(merged, sites[other].merge(sites[site]), "seed " + seed);
                    assertEquals(merged, merged.merge(sites[other]), "seed " + seed);
                    sites[site] = merged;
                    known[site].or(known[other]);
                }
                assertTrue(sites[site].next() <= lowestLatest(commits, known[site]), "seed " + seed);
            }
            exchange(sites);
            assertEquals(1, Stream.of(sites).distinct().count(), "seed " + seed);
            sites[0] = commit(1_000, sites[0], 0);
            exchange(sites);
            assertEquals(1_000, sites[count - 1].next(), "seed " + seed);
        }
    }

    private static long lowestLatest(final List<Commit> commits, final BitSet known) {
        final BitSet latest = (BitSet) known.clone();
        known.stream().forEach(index -> latest.andNot(commits.get(index).past()));
        return latest.stream()
                .mapToLong(index -> commits.get(index).next())
                .min()
                .orElseThrow();
    }

    private static void exchange(final SharedPosition[] sites) {
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < sites.length; i++) {
                sites[0] = sites[0].merge(sites[i]);
                sites[i] = sites[i].merge(sites[0]);
            }
        }
    }

    private static SharedPosition commitIn(
            final long epoch, final long next, final SharedPosition former, final long site) {
        return new SharedPosition(
                        next, EPOCH, 0, Map.of(), false, new SharedPosition.Origin(epoch, next, false, true), null)
                .after(former, site);
    }

    @Test
    void shouldPreferALaterEpochUnlessThatSkipsMessages() {
        final SharedPosition start = commitIn(0, 5, null, 1);
        final SharedPosition old = commitIn(0, 10, start, 1);

        assertEquals(900, old.merge(commitIn(1, 900, start, 2)).next());
        assertEquals(
                900, commitIn(2, 900, commitIn(1, 500, start, 2), 3).merge(old).next());
        assertEquals(7, old.merge(commitIn(1, 7, start, 2)).next());
        assertEquals(10, old.merge(commitIn(0, 900, start, 2)).next());
        assertEquals(
                10, old.merge(commitIn(1, 900, commitIn(1, 11, null, 2), 2)).next());
    }

    /** Site 2 loses a commit that site 1 has got, and its next commit has the same version. */
    @Test
    void shouldPreferALaterEpochAfterALossOfPower() {
        final SharedPosition start = commitIn(0, 5, null, 1);
        final SharedPosition old = commitIn(0, 34, commitIn(0, 7, start, 2), 1);
        final SharedPosition later = commitIn(1, 39, start, 2);
        assertEquals(39, later.merge(old).next());
        assertEquals(later.merge(old), old.merge(later));
        assertEquals(later.merge(old), old.merge(later.merge(old)));
    }

    @Test
    void shouldKeepAConsumerThatCommitsWhileAnotherSiteRemovesIt() {
        final SharedPosition start = commit(5, null, 1);
        final SharedPosition removed = new SharedPosition(0, EPOCH, 0, Map.of(), true).after(start, 1);
        assertTrue(start.merge(removed).isRemoved());
        final SharedPosition merged = removed.merge(commit(9, start, 2));
        assertFalse(merged.isRemoved());
        assertEquals(9, merged.next());
    }

    @Test
    void shouldAdvanceWithMoreSitesThanTheVectorHolds() {
        SharedPosition position = commit(0, null, 0);
        for (int site = 1; site < 3 * SharedPosition.SITE_LIMIT; site++) {
            position = position.merge(commit(site, position, -site));
            assertEquals(site, position.next());
        }
        assertEquals(SharedPosition.SITE_LIMIT, position.versions().size());
    }
}
