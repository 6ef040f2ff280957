package io.venation.link.internal.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows that the audit finds a break of each rule of automatic failover. */
@Tag("slow")
final class PlantedFailoverBugsTest {
    private static final String INTERNAL = "io.venation.link.internal.";
    private static final String BROKEN = "acknowledged as in-sync";

    /** The bugs are: a read ends the wait for a site, any copy takes over, and a site is admitted before it has caught up. */
    @ParameterizedTest
    @CsvSource({
        "replica.GroupReplica, mayStopAwaiting(, 2203",
        "replica.GroupClaim, isMember(, 1696",
        "replica.StreamReplica, hasCaughtUp(, 3832"
    })
    void shouldFindConditionThatAlwaysHolds(final String type, final String method, final long seed)
            throws ReflectiveOperationException {
        new PlantedBug(INTERNAL + type, method, code -> code.iconst_1().ireturn())
                .assertFound(seed, BROKEN, LinkFault.ARBITER);
    }

    @Test
    void shouldFindSiteThatIsAdmittedWithoutBeingAwaited() throws ReflectiveOperationException {
        new PlantedBug(
                        INTERNAL + "site.StreamSeat",
                        "hasAdmitted(",
                        code -> code.iconst_1().ireturn())
                .assertFound(140, BROKEN, LinkFault.ARBITER);
    }

    @Test
    void shouldFindSiteThatIgnoresItsDeadDisk() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.link.internal.site.DiskProbe",
                        "isFailing(",
                        code -> code.iconst_0().ireturn())
                .assertFound(981, "its disk is dead", LinkFault.DEAD_DISK);
    }

    @Test
    void shouldFindRecordThatIsWrittenAgainInItsOldSeries() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.link.internal.arbiter.Generations",
                        "nextStart(",
                        code -> code.lload(0).lreturn())
                .assertFound(2975, BROKEN, LinkFault.SECOND_ARBITER);
    }

    @Test
    void shouldFindWriterThatIgnoresTheSet() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.journal.PeerTable",
                        "confirmedBy(",
                        code -> code.loadConstant(1L << 40).lreturn())
                .assertFound(3, BROKEN, LinkFault.ARBITER);
    }
}
