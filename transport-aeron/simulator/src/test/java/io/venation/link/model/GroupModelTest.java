package io.venation.link.model;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.link.model.Search.Result;
import io.venation.link.model.Setting.Fault;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupModelTest {
    /** Bounds for walks, which no complete search could have. */
    private static final int ROUNDS = 4;

    private static final int CHANGES = 8;
    private static final int MISTAKE_SEEDS = 1_000_000;

    private static Result walk(final boolean hasArbiter, final Setting setting, final long seed) {
        return hasArbiter
                ? Search.walk(new ArbitratedGroup(setting), seed)
                : Search.walk(new ManualGroup(setting), seed);
    }

    private static void walkAll(final boolean hasArbiter, final Fault fault, final int seedCount) {
        for (long seed = 0; seed < seedCount; seed++) {
            final Setting setting = new Setting(1 + (int) (seed % 2), ROUNDS, CHANGES, fault, Mistake.NONE);
            assertNull(walk(hasArbiter, setting, seed).failure(), "seed=" + seed);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, RESTORED_DISK", "true, LOST_RECORD", "true, RESTORED_RECORD", "false, RESTORED_DISK"})
    void shouldKeepTheInvariantsAndHeal(final boolean hasArbiter, final Fault fault) {
        walkAll(hasArbiter, fault, 1_000);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "true, NONE",
        "true, RESTORED_DISK",
        "true, LOST_RECORD",
        "true, RESTORED_RECORD",
        "false, NONE",
        "false, RESTORED_DISK"
    })
    void shouldKeepTheInvariantsAndHealInAMillionWalks(final boolean hasArbiter, final Fault fault) {
        walkAll(hasArbiter, fault, 1_000_000);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "true, 2, 2, 2, NONE",
        "true, 1, 1, 3, NONE",
        "true, 1, 1, 2, LOST_RECORD",
        "true, 1, 1, 2, RESTORED_RECORD",
        "true, 1, 1, 2, RESTORED_DISK",
        "false, 2, 2, 2, NONE",
        "false, 1, 1, 3, NONE",
        "false, 1, 2, 2, RESTORED_DISK"
    })
    void shouldKeepTheInvariantsInAllStates(
            final boolean hasArbiter, final int streams, final int rounds, final int changes, final Fault fault) {
        final Setting setting = new Setting(streams, rounds, changes, fault, Mistake.NONE);
        final Result result =
                hasArbiter ? Search.all(new ArbitratedGroup(setting)) : Search.all(new ManualGroup(setting));
        assertNull(result.failure());
        assertTrue(result.stateCount() > 100_000, "a rule blocks the search after " + result.stateCount() + " states");
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "true, 2, NONE, CONFIRM_A_ROUND_THAT_ONE_STREAM_HAS",
        "true, 1, NONE, ACKNOWLEDGE_BEFORE_THE_OWN_FSYNC",
        "true, 2, NONE, ENTER_AN_EPOCH_BEFORE_THE_REWIND",
        "true, 1, NONE, CONTINUE_AFTER_A_LOSS_OF_POWER",
        "true, 1, NONE, TAKE_OVER_AS_NO_MEMBER",
        "true, 1, NONE, ADMIT_AT_THE_WATERMARK",
        "true, 1, NONE, AWAIT_ONLY_AFTER_THE_ADMISSION",
        "true, 1, RESTORED_DISK, BEGIN_WITHOUT_ASKING",
        "true, 1, RESTORED_DISK, ADOPT_WITHOUT_A_FENCE",
        "true, 1, RESTORED_DISK, SHRINK_THE_SET_IN_A_TAKE_OVER",
        "true, 1, RESTORED_DISK, CONFIRM_BEFORE_READING_THE_RECORD",
        "true, 1, RESTORED_RECORD, ACCEPT_AN_OLDER_RECORD",
        "true, 1, RESTORED_RECORD, RESTORE_THE_RECORD_IN_A_PARTITION",
        "true, 1, LOST_RECORD, REBUILD_WITHOUT_ALL_ANSWERS",
        "true, 1, LOST_RECORD, KEEP_A_REQUEST_AFTER_ANSWERING",
        "false, 1, NONE, ADOPT_ONLY_FROM_THE_LATEST_EPOCH",
        "false, 1, NONE, ADOPT_WITHOUT_A_FENCE",
        "false, 1, NONE, RANK_A_RESTART_ABOVE_A_PROMOTION",
        "false, 1, RESTORED_DISK, CONTINUE_AFTER_A_CLEAN_END",
        "false, 1, RESTORED_DISK, BEGIN_WITHOUT_ASKING"
    })
    void shouldFindAPlantedMistake(
            final boolean hasArbiter, final int streams, final Fault fault, final Mistake mistake) {
        final Setting setting = new Setting(streams, ROUNDS, CHANGES, fault, mistake);
        assertTrue(LongStream.range(0, MISTAKE_SEEDS)
                .mapToObj(seed -> walk(hasArbiter, setting, seed).failure())
                .anyMatch(failure -> failure != null && !failure.startsWith(Search.NO_HEALING)));
    }
}
