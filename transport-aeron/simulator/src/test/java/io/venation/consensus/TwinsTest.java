package io.venation.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.consensus.internal.BlockLog;
import io.venation.consensus.internal.Committee;
import io.venation.consensus.internal.ReceiptConsensus;
import io.venation.consensus.internal.TwinsSchedule;
import io.venation.node.internal.Host;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One of four members is two nodes with one key. No schedule of leaders and cuts lets the others disagree. */
@Tag("nightly")
public final class TwinsTest {
    private static final int SCHEDULE_COUNT = Integer.getInteger("venation.sim.schedules", 300);
    private static final long FIRST_SEED = Long.getLong("venation.sim.first", 0);
    private static final int LONGEST = 8;
    /** Most schedules with two liars. */
    private static final int FORK_LIMIT = 20_000;

    public static ReceiptConsensus member(final Host host, final Committee committee, final BlockLog log) {
        return new ReceiptConsensus(host, committee, node -> true, log);
    }

    private static TwinsSchedule check(final long seed, final int turnLength, final int... options) {
        final TwinsSchedule schedule =
                new TwinsSchedule(options, seed, turnLength, 1, TwinsSchedule.Wrong.NOTHING, TwinsTest::member);
        assertNull(
                schedule.failure(),
                () -> "seed=" + seed + " turnLength=" + turnLength + " options=" + Arrays.toString(options));
        return schedule;
    }

    /** Returns the options of a schedule. The shortest schedules have the lowest numbers. */
    static int[] options(final long number) {
        long rest = number;
        int length = 1;
        for (long count = TwinsSchedule.OPTION_COUNT; rest >= count; count *= TwinsSchedule.OPTION_COUNT) {
            rest -= count;
            length++;
        }
        final int[] options = new int[length];
        for (int i = 0; i < length; i++) {
            options[i] = (int) (rest % TwinsSchedule.OPTION_COUNT);
            rest /= TwinsSchedule.OPTION_COUNT;
        }
        return options;
    }

    /** Returns the options of a schedule with 3 to 8 rounds. In half of them, the liar is always the leader. */
    public static int[] randomOptions(final long seed) {
        final SplittableRandom random = new SplittableRandom(seed);
        final int leaderMask = random.nextBoolean() ? ~0 : ~3;
        return random.ints(random.nextInt(3, LONGEST + 1), 0, TwinsSchedule.OPTION_COUNT)
                .map(option -> option & leaderMask)
                .toArray();
    }

    /** All leaders and cuts, in turns of one and two rounds. */
    @Test
    void shouldAgreeInTheShortestSchedules() {
        LongStream.range(0, SCHEDULE_COUNT)
                .parallel()
                .forEach(number -> check(number, (int) (number % 2) + 1, options(number / 2)));
    }

    @Test
    void shouldAgreeInLongerSchedules() {
        final LongAdder decidedCount = new LongAdder();
        final LongAdder provenCount = new LongAdder();
        LongStream.range(FIRST_SEED, FIRST_SEED + SCHEDULE_COUNT).parallel().forEach(seed -> {
            final TwinsSchedule schedule = check(seed, (int) (seed % 3) + 1, randomOptions(seed));
            decidedCount.add(schedule.decidedCount());
            provenCount.add(schedule.isLiarProven() ? 1 : 0);
        });
        assertTrue(decidedCount.sum() > SCHEDULE_COUNT, "decided: " + decidedCount);
        assertTrue(provenCount.sum() > SCHEDULE_COUNT / 10, "proven: " + provenCount);
    }

    /** The leaders change, and the members give up turns between the branches. */
    @Test
    void shouldProveBothLiarsAfterEachFork() {
        final long forkCount = LongStream.range(FIRST_SEED, FIRST_SEED + Math.min(SCHEDULE_COUNT, FORK_LIMIT))
                .parallel()
                .filter(seed -> {
                    final SplittableRandom random = new SplittableRandom(seed);
                    // Each side has one node of each liar, and an honest member. In some rounds, there is no cut.
                    final int[] cuts = {0b11_1000, 0b11_0100, 0b10_1001, 0b10_0101, 0};
                    final int[] options = random.ints(random.nextInt(4, 2 * LONGEST), 0, 4 * cuts.length)
                            .map(option -> cuts[option / 4] * 4 + option % 4)
                            .toArray();
                    final TwinsSchedule schedule = new TwinsSchedule(
                            options, seed, (int) (seed % 3) + 1, 2, TwinsSchedule.Wrong.NOTHING, TwinsTest::member);
                    assertTrue(!schedule.isForked() || schedule.isForkRecorded(), () -> "seed=" + seed);
                    final List<Integer> counts = schedule.provenCounts();
                    assertNull(schedule.failure(), () -> "seed=" + seed);
                    assertTrue(
                            !schedule.isForked() || counts.equals(List.of(2, 2)),
                            () -> "seed=" + seed + " proven=" + counts);
                    return schedule.isForked();
                })
                .count();
        assertTrue(forkCount > 10, "forks: " + forkCount);
    }

    /** With f + 1 liars, each half of the honest members can be a quorum with them. Then f + 1 liars are proven, and nobody else. */
    @Test
    void shouldProveTheLiesAfterAFork() {
        final int leader = 1;
        final int cut = 0b11_1000; // the second nodes of both liars, and the last member
        for (int turnLength = 1; turnLength < 30; turnLength++) {
            final int[] options = new int[4 + turnLength % 5];
            Arrays.fill(options, cut * 4 + leader);
            final TwinsSchedule schedule =
                    new TwinsSchedule(options, 0, turnLength, 2, TwinsSchedule.Wrong.NOTHING, TwinsTest::member);
            assertEquals(List.of(2, 2), schedule.provenCounts(), "turnLength=" + turnLength);
            assertNull(schedule.failure());
            assertTrue(schedule.isForked());
        }
    }
}
