package io.venation.link.internal.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.read.MessageSearch;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs simulated links, and shows that the audit finds faults that the release a1c51b39 has. */
final class LinkSimulationTest {
    private static final int SEED_COUNT = Integer.getInteger("venation.link.seeds", 200);
    private static final int QUICK_SEED_COUNT = Math.min(10, SEED_COUNT);
    private static final int REPEAT_INTERVAL = 20;
    private static final Set<LinkFault> WITH_FIXED_SITES = EnumSet.range(LinkFault.KILLS, LinkFault.ROLLBACK);

    /** A later kind of fault must not change the run of a seed that has found a fault. */
    private static LinkSimulation.Result run(final long seed) {
        return LinkSimulation.run(seed, EnumSet.range(LinkFault.KILLS, LinkFault.FORMER_RECORD), null);
    }

    private static LinkSimulation.Result runWithAllKinds(final long seed) {
        return LinkSimulation.run(seed, EnumSet.allOf(LinkFault.class), null);
    }

    @Test
    void shouldKeepGuaranteesAndRepeatRuns() {
        runAll(LongStream.range(0, QUICK_SEED_COUNT));
    }

    /** A run has about 1.5 MB, so thousands of them would fill the heap. This one lists the gap notes, which have a cache. */
    @Test
    void shouldLeaveNothingOfARunInMemory() {
        final Reference<?> trace = runWithTrace(13);
        for (int i = 0; i < 10 && !trace.refersTo(null); i++) { // a cleaner can keep it for one collection
            System.gc();
        }
        assertTrue(trace.refersTo(null));
    }

    private static Reference<?> runWithTrace(final long seed) {
        final List<String> lines = new ArrayList<>();
        LinkSimulation.run(seed, EnumSet.allOf(LinkFault.class), lines::add);
        return new WeakReference<>(lines);
    }

    /** The original loses its segments after the retirement of its only copy. The new sites have never had those frames. */
    @Test
    void shouldContinueAfterAGapWhenTheLastIntactCopyWasRetired() {
        assertNull(runWithAllKinds(660_110_005_124_140L).failure());
    }

    @Test
    void shouldNotHoldMessagesAtACloneThatHadExpiredAtItsSite() {
        assertNull(runWithAllKinds(660_110_005_124_167L).failure());
    }

    /** The original has lost its directory, and its only other peer is retired. */
    @Test
    void shouldTellAnEmptySiteHowToCopyADrill() {
        assertNull(runWithAllKinds(660_110_005_127_554L).failure());
    }

    /** The reader has started before its site got an id. Damage then resets the control file, and the site becomes a copy. */
    @Test
    void shouldKeepAReaderAtTheWatermarkAfterDamageToTheControlFile() {
        assertNull(runWithAllKinds(660_110_005_143_535L).failure());
    }

    /**
     * The site takes over by itself while a switchover waits. In the first run, the arbiter then returns to an older record. In the second,
     * the operator has forced the original to continue alone with another arbiter.
     */
    @ParameterizedTest
    @ValueSource(longs = {660_110_005_139_325L, 660_110_005_515_876L})
    void shouldNotBlameACommandForAnAutomaticFailover(final long seed) {
        assertNull(runWithAllKinds(seed).failure());
    }

    /** The original deletes a stream while it is alone. The operator then forces the other site, which still has that stream. */
    @Test
    void shouldAgreeOnAStreamWhoseDeletionAForcedSiteHasMissed() {
        assertNull(runWithAllKinds(660_110_005_145_524L).failure());
    }

    /** The last report of the new original is from before its take-over, and its connection has not timed out yet. */
    @Test
    void shouldNotRewriteALostRecordOnOldReports() {
        assertNull(run(9_683).failure());
    }

    /** The copy has begun at a relay that keeps less, and the original invites it before its first confirmation. */
    @Test
    void shouldNotRecordAMemberThatLacksOldFrames() {
        assertNull(run(11_486).failure());
    }

    /** The headers of the control file and of all segments are damaged, so nothing shows the format. */
    @ParameterizedTest
    @ValueSource(longs = {950_105_000_004_285L, 950_105_000_004_932L})
    void shouldNotForgetProducersAfterDamageOfAllHeaders(final long seed) {
        assertNull(run(seed).failure());
    }

    @Test
    void shouldMoveAListThatArrivesDuringAPromotion() {
        assertNull(run(950_105_000_004_926L).failure());
    }

    @ParameterizedTest
    @ValueSource(longs = {951_105_000_002_158L, 951_105_000_004_768L})
    void shouldFinishAnEarlierPromotionAfterARefusalOfTheList(final long seed) {
        assertNull(run(seed).failure());
    }

    @Test
    void shouldRepairATruncatedControlFileWhenTheDiskHasSpaceAgain() {
        assertNull(run(950_105_000_003_081L).failure());
    }

    /** The original has lost its last frame, and writes its record again. A site without that frame must not join the set. */
    @Test
    void shouldNotAdmitASiteThatLacksALostEnd() {
        assertNull(run(970_108_000_006_800L).failure());
    }

    /** The site of a refused promotion leads the other stream, and soon asks for this one by itself. */
    @Test
    void shouldTellThatAnOwnerAsksAgainAfterARefusal() {
        assertNull(run(103_777_000_401L).failure());
    }

    /** The operator forgets a site while the disk is full, so that the command has no control file that it can write. */
    @Test
    void shouldRefuseToChangeAStateWithoutAWritableControlFile() {
        assertNull(run(990_108_000_001_186L).failure());
    }

    /** Four messages have expired before the retention begins to wait for a consumer. */
    @Test
    void shouldNotHoldMessagesThatHadExpired() {
        assertNull(run(970_108_000_002_767L).failure());
    }

    @Test
    void shouldFinishTheFirstCommitOfAGroupAfterAKill() {
        assertNull(run(18_637).failure());
    }

    /** A rename of the peer has let a repair replace the frame of a writer that had started on a restored directory. */
    @Test
    void shouldNotAcknowledgeAFrameThatTheLostOnesOfAPeerContradict() {
        assertNull(run(650_108_000_024_349L).failure());
    }

    @Test
    void shouldShowNewFramesAfterAForkWhoseWriteHasFailed() {
        assertNull(run(650_108_000_025_039L).failure());
    }

    @ParameterizedTest
    @ValueSource(longs = {650_108_000_024_710L, 650_108_000_026_530L})
    void shouldNotAskForASwitchoverWithTheRequestOfAnEndedEpoch(final long seed) {
        assertNull(run(seed).failure());
    }

    @Test
    void shouldRepairTheOnlySegmentThatTheRetentionHasLeft() {
        assertNull(run(650_108_000_026_782L).failure());
    }

    @ParameterizedTest
    @ValueSource(longs = {650_108_000_007_291L, 650_108_000_010_035L})
    void shouldRewindToAnOriginalThatIsDamagedBeyondTheFork(final long seed) {
        assertNull(run(seed).failure());
    }

    /** The causes are a name that damage has changed into that of another peer, the request of a clone, and a clone with the end of a peer. */
    @ParameterizedTest
    @ValueSource(longs = {650_108_000_031_162L, 650_108_000_048_161L, 650_108_000_054_541L})
    void shouldCountOnlyWhatEachSiteHasConfirmed(final long seed) {
        assertNull(run(seed).failure());
    }

    @Test
    void shouldRefuseALateRowThatLandsOnARestoredRecord() {
        assertNull(run(650_108_000_032_809L).failure());
    }

    @Test
    void shouldRewindWhileALaterListingIsNotCommitted() {
        assertNull(run(650_108_000_050_528L).failure());
    }

    @ParameterizedTest
    @ValueSource(longs = {650_108_000_050_032L, 650_108_000_050_914L})
    void shouldRecordNoGapForFramesOfAPeer(final long seed) {
        assertNull(run(seed).failure());
    }

    /** The former original has begun a series of generations, and its request lands at a second arbiter after a switchover. */
    @Test
    void shouldNotUseTheSeriesOfAnotherOriginal() {
        assertNull(run(650_108_000_079_525L).failure());
    }

    @ParameterizedTest
    @ValueSource(longs = {650_108_000_081_145L, 650_108_000_109_966L})
    void shouldNotCreateAStreamOnTheOldReportOfAFormerOwner(final long seed) {
        assertNull(run(seed).failure());
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                650_108_000_071_907L,
                650_108_000_092_657L,
                650_108_000_096_511L,
                650_108_000_100_757L,
                660_109_000_203_362L,
                660_109_000_203_561L
            })
    void shouldNotAdoptTheEmptyStreamOfAFormerOwner(final long seed) {
        assertNull(run(seed).failure());
    }

    @Test
    void shouldLeaveTheStreamsToARivalThatAlsoLeadsTheList() {
        assertNull(run(650_108_000_088_794L).failure());
    }

    /** The site takes over by force, still sees its former state in a deleted control file, and then gets a grant for that state. */
    @Test
    void shouldNotChangeTheRoleWithADeletedControlFile() {
        assertNull(run(660_109_000_206_482L).failure());
    }

    @Test
    void shouldDeleteAReplacedStreamWithoutARecord() {
        assertNull(run(660_109_000_207_103L).failure());
    }

    @ParameterizedTest
    @ValueSource(longs = {660_109_000_304_920L, 660_109_000_320_515L})
    void shouldCopyTheListAgainWithoutARecord(final long seed) {
        assertNull(run(seed).failure());
    }

    @Test
    void shouldNotCountASiteThatHasOnlySkippedFrames() {
        assertNull(run(660_109_000_406_687L).failure());
    }

    @Test
    void shouldNotRestartAtTheFramesOfAClone() {
        assertNull(run(660_109_000_409_628L).failure());
    }

    @Test
    void shouldKeepTheFramesOfARestoredOriginalThatHasReachedItsPeersEnd() {
        assertNull(run(660_109_000_500_104L).failure());
    }

    @Test
    void shouldRecordNoCopyThatHasGotAListWithoutListings() {
        assertNull(run(-9_044_147_356_631_167_648L).failure());
    }

    @Test
    void shouldNotContinueASegmentFromBeforeARewind() {
        assertNull(run(660_109_000_503_929L).failure());
    }

    @Test
    void shouldLetAPromotionWaitForTheEndOfAnOwnHandover() {
        assertNull(run(660_109_001_000_395L).failure());
    }

    @Test
    void shouldCompleteAForcedPromotionThatHasMovedOnlyTheList() {
        assertNull(run(660_109_001_007_378L).failure());
    }

    @Test
    void shouldGatherTheStreamsIfATakeOverHasLostItsRow() {
        assertNull(run(2_994_092_929_051_593_957L).failure());
    }

    @Test
    void shouldRefuseAGapWhileACopyWithoutALaneHasTheFrames() {
        final StringBuilder trace = new StringBuilder();
        assertNull(LinkSimulation.run(
                        660_109_002_002_420L, EnumSet.range(LinkFault.KILLS, LinkFault.FORMER_RECORD), trace::append)
                .failure());
        assertTrue(trace.toString().contains("gap: error: /orders: site-a has had frame 40"));
    }

    @Test
    void shouldSkipNoFramesThatAreOnTheirWayToAPeer() {
        assertNull(run(660_109_002_014_166L).failure());
    }

    @Test
    void shouldGatherNoStreamsForAListThatAnotherHasBeaten() {
        assertNull(run(660_109_002_024_749L).failure());
    }

    @Test
    void shouldNotReuseTheNumbersThatAReaderHasForced() {
        assertNull(run(660_109_002_100_655L).failure());
    }

    @Test
    void shouldSkipNoFramesOfAReadOnlyPeerInTheFormerEpoch() {
        assertNull(run(660_109_002_101_176L).failure());
    }

    @Test
    void shouldNotSwapTheEpochsOfTwoSitesThatRewind() {
        assertNull(run(660_109_002_106_442L).failure());
    }

    @Test
    void shouldNotBeginAtACopyThatKeepsLessBeforeTheOriginalAnswers() {
        assertNull(run(660_109_003_304_638L).failure());
    }

    @Test
    void shouldNotReportAListAsALoserBeforeItSeesTheConflict() {
        assertNull(run(660_109_003_307_674L).failure());
    }

    @Test
    void shouldEndTheAlertOfALateReport() {
        assertNull(run(660_109_003_310_854L).failure());
    }

    @Test
    void shouldWaitForTheTrustedFramesOfACopyThatAlsoHasRelayedOnes() {
        assertNull(run(660_109_003_400_474L).failure());
    }

    @Test
    void shouldWriteFramesAgainThatOnlyAReaderHasForced() {
        assertNull(run(660_109_003_600_639L).failure());
    }

    @Test
    void shouldEndAConflictOfTheListWithoutARecord() {
        assertNull(run(660_109_003_701_020L).failure());
    }

    @Test
    void shouldRewindAFormerOriginalThatHasComputedAWrongChainHead() {
        assertNull(run(660_109_003_702_786L).failure());
    }

    @Test
    void shouldForceAPromotionAfterTheSuccessorHasLostItsEpoch() {
        assertNull(run(660_109_003_704_060L).failure());
    }

    @Test
    void shouldNotReplaceTheLostFramesOfACloneByThoseOfTheOriginal() {
        assertNull(run(660_109_004_102_860L).failure());
    }

    @Test
    void shouldCreateNoStreamAtAnOriginalThatCanHaveBeenReplaced() {
        assertNull(run(660_109_004_501_960L).failure());
    }

    @Test
    void shouldAdmitNoMemberWhileAnUnlistedStreamAcknowledges() {
        assertNull(run(660_109_004_301_826L).failure());
    }

    @Test
    void shouldInviteNoSiteWhileTheOriginalNeedsToBeTheSoleMember() {
        assertNull(runWithAllKinds(660_109_004_803_784L).failure());
    }

    @Test
    void shouldAdviseForceIfTheOriginalOfAFormerRecordIsLost() {
        assertNull(runWithAllKinds(660_109_005_302_453L).failure());
    }

    @Test
    void shouldWriteFramesAgainAfterAReadersForceHasFailed() {
        assertNull(runWithAllKinds(660_109_005_306_438L).failure());
    }

    @Test
    void shouldStayAloneUntilANewStreamHasItsSet() {
        assertNull(runWithAllKinds(660_109_005_405_645L).failure());
    }

    @Test
    void shouldOverruleARecordOfVersionOneByForce() {
        assertNull(run(650_108_000_088_176L).failure());
    }

    /** The first frames after a restart are not durable yet, and the control file is damaged on a dead disk. */
    @ParameterizedTest
    @ValueSource(longs = {650_108_000_061_386L, 650_108_000_080_369L})
    void shouldNotLetAReaderEndEarly(final long seed) {
        assertNull(run(seed).failure());
    }

    @Test
    @Tag("slow")
    void shouldKeepGuaranteesWithFurtherSeeds() {
        runAll(LongStream.range(QUICK_SEED_COUNT, SEED_COUNT));
    }

    /**
     * In the first run, two sites join the in-sync set at once, and their random tags must not choose which of them leaves it. In the second,
     * a process restarts after a group's commit, and the garbage collector must not choose whether it checks the positions again.
     */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(longs = {840, 17_760})
    void shouldRepeatRareRuns(final long seed) {
        assertEquals(
                1, LongStream.range(0, 6).mapToObj(_ -> run(seed)).distinct().count());
    }

    private static void runAll(final LongStream seeds) {
        seeds.boxed()
                .gather(Gatherers.mapConcurrent(
                        4 * Runtime.getRuntime().availableProcessors(), LinkSimulationTest::runWithAllKinds))
                .forEach(result -> {
                    assertNull(
                            result.failure(),
                            () -> LinkSimulation.reduce(result).toString());
                    if (result.seed() % REPEAT_INTERVAL == 0) {
                        assertEquals(result, runWithAllKinds(result.seed()), "the run does not repeat");
                    }
                });
    }

    /** Each of these seeds has found a fault. A change of the simulator's random choices turns them into ordinary runs. */
    @ParameterizedTest
    @ValueSource(
            longs = {
                3_037,
                4_610,
                6_755,
                6_954,
                7_183,
                7_900,
                8_398,
                9_520,
                11_269,
                11_272,
                11_879,
                13_439,
                16_635,
                19_464,
                19_519,
                5_774_864_811_150_127_269L,
                2_570_700_168_942_747_586L
            })
    void shouldKeepGuaranteesInRareRuns(final long seed) {
        assertNull(LinkSimulation.run(seed, WITH_FIXED_SITES, null).failure());
    }

    /** The same for runs in which the operator also changes the sites. */
    @ParameterizedTest
    @ValueSource(
            longs = {
                100_376,
                110_664,
                121_263,
                130_219,
                130_618,
                131_017,
                131_421,
                152_326,
                9_100_001_387L,
                9_100_005_281L,
                9_200_002_877L,
                82_093_210_982_000_992L,
                82_093_210_982_002_924L,
                82_093_210_982_004_597L,
                466_806_260_388_002_005L,
                466_806_260_388_005_432L,
                610_342_896_708_001_542L,
                610_342_896_708_005_122L,
                610_342_896_708_006_773L,
                610_342_896_708_006_886L,
                610_342_896_708_009_010L,
                610_342_896_708_009_564L
            })
    void shouldKeepGuaranteesInRareRunsWithAllFaults(final long seed) {
        assertNull(LinkSimulation.run(seed, EnumSet.range(LinkFault.KILLS, LinkFault.OUTAGES), null)
                .failure());
    }

    /** A request to take over lands after its site has become the original in a switchover, and a gap begins during a peer's rewind. */
    @ParameterizedTest
    @ValueSource(longs = {933_000_000_009_649L, 933_000_000_014_495L, 935_000_000_008_100L})
    void shouldKeepGuaranteesInRareRunsWithAnArbiter(final long seed) {
        assertNull(LinkSimulation.run(seed, EnumSet.range(LinkFault.KILLS, LinkFault.ARBITER), null)
                .failure());
    }

    /** A clone heals from the other original, a header after a gap or the first frame is damaged, two sites create one stream, and two lists conflict. */
    @ParameterizedTest
    @ValueSource(longs = {933_000_000_016_336L, 936_000_000_000_399L, 936_000_000_003_635L, 1_418, 1_647, 1_993, 3_771})
    void shouldKeepGuaranteesInRareRunsWithSeveralStreams(final long seed) {
        assertNull(LinkSimulation.run(seed, EnumSet.range(LinkFault.KILLS, LinkFault.LOST_RECORD), null)
                .failure());
    }

    /**
     * A site that is no member gets the offsets of groups in a switchover, two former owners create one stream, the last segment is old,
     * a copied directory has a frame whose force had failed, {@code link create} copies a stream that the arbiter has not recorded, and a
     * site with another history offers frames for a repair that has no proof.
     */
    @ParameterizedTest
    @ValueSource(longs = {938_000_000_002_100L, 939_000_000_005_191L, 939_000_000_004_964L, 3_658, 4_935, 8_182})
    void shouldKeepGuaranteesInRareRunsWithGroups(final long seed) {
        assertNull(LinkSimulation.run(seed, EnumSet.range(LinkFault.KILLS, LinkFault.GROUPS), null)
                .failure());
    }

    @Test
    @Tag("slow")
    void shouldFindFirstCommitThatWaitsForNoSite() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.link.internal.wire.PositionChecks",
                        "isConfirmed(",
                        code -> code.iconst_1().ireturn())
                .assertFound(0, "is durable only at", LinkFault.GROUPS);
    }

    @Test
    @Tag("slow")
    void shouldFindBatchThatOvertakesARefusedOne() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.link.internal.batch.RefusedBatch",
                        "before(",
                        code -> code.aconst_null().areturn())
                .assertFound(65, "must be repeated", LinkFault.FULL_DISK);
    }

    @Test
    void shouldFindUncheckedPositionOfSite() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.journal.internal.PeerStatus",
                        "proof(",
                        code -> code.lconst_0().lreturn())
                .assertFound(64, "is acknowledged with replicated=");
    }

    @Test
    @Tag("slow")
    void shouldFindControlFileThatHidesMessages() throws ReflectiveOperationException {
        new PlantedBug("io.venation.journal.JournalControl", "findEnd(", CodeBuilder::return_)
                .assertFound(167, "without an error");
    }

    @Test
    @Tag("slow")
    void shouldFindSinkThatReturnsToOldOriginal() throws ReflectiveOperationException {
        final ClassDesc relation = ClassDesc.of(Lineage.Relation.class.getName());
        new PlantedBug(
                        "io.venation.link.internal.sink.Failback",
                        "relation(",
                        code -> code.getstatic(relation, "NEWER", relation).areturn())
                .assertFound(261, "goes back");
    }

    @Test
    void shouldFindJournalThatIgnoresItsLostEnd() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.journal.JournalControl",
                        "expectedEnd(",
                        code -> code.lconst_0().lreturn())
                .assertFound(99, "without a");
    }

    @Test
    void shouldFindReaderThatStartsAfterItsNote() throws ReflectiveOperationException {
        final String search = MessageSearch.class.getName();
        new PlantedBug(
                        search,
                        "startOfNotes(",
                        code -> code.aload(0)
                                .lload(1)
                                .invokevirtual(ClassDesc.of(search), "startOf", MethodTypeDesc.ofDescriptor("(J)J"))
                                .lreturn())
                .assertFound(2, "without its note");
    }

    @Test
    void shouldFindAcknowledgementsIntoDeletedSegment() throws ReflectiveOperationException {
        new PlantedBug("io.venation.journal.internal.JournalSegment", "requireInPlace(", CodeBuilder::return_)
                .assertFound(711, "is acknowledged");
    }

    @Test
    void shouldFindBatchThatIsAcknowledgedEarly() throws ReflectiveOperationException {
        final String tracker = "io.venation.link.internal.write.CommitTracker";
        final ClassDesc outcome = ClassDesc.of(tracker).nested("Outcome");
        new PlantedBug(
                        tracker,
                        "outcome(L",
                        code -> code.getstatic(outcome, "ACKNOWLEDGED", outcome).areturn())
                .assertFound(4, "is acknowledged");
    }

    @Test
    void shouldFindWriterThatLosesIdleProducers() throws ReflectiveOperationException {
        new PlantedBug("io.venation.link.internal.batch.Producers", "forEach(", code -> code.return_())
                .assertFound(12, "gets the answer");
    }

    @Test
    void shouldFindCopyThatIgnoresTheThirdSite() throws ReflectiveOperationException {
        new PlantedBug(
                        Watermark.class.getName(),
                        "toAnnounce(",
                        code -> code.loadConstant(Watermark.ALL).lreturn())
                .assertFound(20, "is below the watermark");
    }

    @Test
    void shouldFindWatermarkThatFollowsAWeakerWriter() throws ReflectiveOperationException {
        final ClassDesc state = ClassDesc.of("io.venation.journal.internal.SiteState");
        new PlantedBug(
                        "io.venation.journal.internal.SiteState",
                        "countedSites(",
                        code -> code.aload(0)
                                .getfield(state, "requiredSites", ConstantDescs.CD_int)
                                .ireturn())
                .assertFound(2, "but no copy has had it");
    }

    @Test
    @Tag("slow")
    void shouldFindRetentionThatWaitsForNoCopy() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.journal.JournalControl",
                        "deletable(",
                        code -> code.loadConstant(Long.MAX_VALUE).lreturn())
                .assertFound(19, "before a copy has it", LinkFault.RETENTION);
    }

    @Test
    @Tag("slow")
    void shouldFindReaderThatIgnoresTheExpiry() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.journal.internal.Expiry",
                        "hides(",
                        code -> code.loadConstant(0).ireturn())
                .assertFound(146, "after its expiry", LinkFault.RETENTION);
    }

    /** Each method decides on one rule between sites, and gets a constant result. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource({
        "link.internal.peer.Follower, hasAwaitedFrames(, true, 839, is acknowledged with replicated=",
        "journal.internal.PeerStatus, sharesIdentity(, false, 289, is acknowledged with replicated=",
        "link.internal.peer.Peer, mayPromote(, true, 324, a read-only site has moved",
        "link.internal.site.SourceChoice, mayHaveFramesBefore(, false, 724, records a gap",
        "journal.internal.SharedPosition, hasPassed(, false, 333, moves the shared consumer"
    })
    void shouldFindBrokenRule(
            final String className, final String method, final boolean result, final long seed, final String failure)
            throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation." + className,
                        method,
                        code -> code.loadConstant(result ? 1 : 0).ireturn())
                .assertFound(seed, failure);
    }

    @Test
    @Tag("slow")
    void shouldFindPromotionThatHidesASilentSite() throws ReflectiveOperationException {
        final ClassDesc list = ConstantDescs.CD_List;
        new PlantedBug(
                        "io.venation.link.internal.site.Canvass",
                        "warnings(",
                        code -> code.invokestatic(list, "of", MethodTypeDesc.of(list), true)
                                .areturn())
                .assertFound(593, "does not name that site");
    }

    @Test
    @Tag("slow")
    void shouldFindPromotionThatWaitsForNoFrames() throws ReflectiveOperationException {
        final String attempt = "io.venation.link.internal.replica.Attempt";
        new PlantedBug(
                        attempt,
                        "ofCopy(",
                        code -> code.loadConstant("")
                                .invokestatic(
                                        ClassDesc.of(attempt).nested("Obstacle"),
                                        "of",
                                        MethodTypeDesc.ofDescriptor("(Ljava/lang/String;)Ljava/util/Optional;"))
                                .areturn())
                .assertFound(327, "has them and has answered", LinkFault.FAILOVER);
    }

    @Test
    @Tag("slow")
    void shouldFindPromotionThatHidesAKnownLoss() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.link.internal.site.Losses",
                        "describe(",
                        code -> code.loadConstant("").areturn())
                .assertFound(29_560, "reports no loss", LinkFault.RETENTION, LinkFault.OUTAGES, LinkFault.FAILOVER);
    }

    @Test
    @Tag("slow")
    void shouldFindOriginalThatTakesFramesOfAReadOnlySite() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.link.internal.wire.Provenance",
                        "endFor(",
                        code -> code.loadConstant(Long.MAX_VALUE).lreturn())
                .assertFound(11_700, "a read-only site has added", LinkFault.PERMISSIONS);
    }

    @Test
    @Tag("slow")
    void shouldFindRefusalThatHidesTheSwitchover() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.link.internal.replica.Attempt",
                        "whereabouts(",
                        code -> code.loadConstant("").areturn())
                .assertFound(3_077, "has stepped down", LinkFault.OUTAGES, LinkFault.FAILOVER);
    }
}
