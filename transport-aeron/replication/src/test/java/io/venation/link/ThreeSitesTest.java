package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallDisk;
import io.venation.aeron.FreePort;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.aeron.SitePlan;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.site.Promotion;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests identities, ranges and promotions with sites that the test drives on its own thread. */
final class ThreeSitesTest extends LinkSites {
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, Agent> sites = new LinkedHashMap<>();
    private final AtomicInteger silentLookUps = new AtomicInteger();
    private final CompletableFuture<Void> testEnd = new CompletableFuture<>();
    private boolean creates;
    private boolean restarts;
    private boolean hasStream = true;

    private Path journal(final String site) {
        return folder.resolve(site).resolve("s");
    }

    private int portOf(final String site) {
        return ports.computeIfAbsent(site, _ -> FreePort.find());
    }

    private void start(final String site, final String... peers) throws IOException {
        startAs(site, site, peers);
    }

    private void startAs(final String site, final String name, final String... peers) throws IOException {
        final SitePlan plan = new SitePlan();
        for (final String peer : peers) {
            final int port = portOf(peer);
            plan.peers.put(peer, () -> resolve(peer, port));
        }
        plan.name = name;
        plan.endpoint = SessionEndpoint.at("127.0.0.1", portOf(site));
        plan.mtu = 1_440;
        plan.log = sinkLog::add;
        plan.directories = () -> hasStream ? List.of(journal(site)) : List.of();
        plan.creates = creates;
        plan.restarts = restarts;
        sites.put(site, new LinkAgent(context(), plan, _ -> null));
    }

    /** The name server never answers the second question about the site "silent". The first one is that of the start. */
    private SessionEndpoint resolve(final String peer, final int port) throws IOException {
        if (peer.equals("silent") && silentLookUps.incrementAndGet() > 1) {
            testEnd.join();
        }
        return SessionEndpoint.to("127.0.0.1", port, 0);
    }

    @Test
    void shouldReplicateWhileTheNameOfAThirdSiteDoesNotResolve() throws Exception {
        write("a/s", texts("x", 3));
        start("a", "silent");
        start("b", "a");
        until(() -> silentLookUps.get() > 1 && replicated(1) == 3);
        assertEquals(2, silentLookUps.get());
    }

    private void stop(final String site) {
        sites.remove(site).onClose();
    }

    @AfterEach
    void stopAll() {
        testEnd.complete(null);
        sites.values().forEach(Agent::onClose);
    }

    private void until(final Callable<Boolean> condition) throws Exception {
        Turns.until(
                () -> {
                    try {
                        return condition.call();
                    } catch (final Exception e) {
                        throw new IllegalStateException(e.getMessage(), e);
                    }
                },
                sites.values().toArray(Agent[]::new));
    }

    private <T> T at(final String site, final Function<JournalControl, T> query) throws IOException {
        try (JournalControl control = JournalControl.open(journal(site))) {
            return query.apply(control);
        }
    }

    private long replicated(final int count) throws IOException {
        return at("a", control -> control.replicated(count));
    }

    private boolean has(final String site, final long end) throws IOException {
        return JournalDirectory.hasJournal(journal(site)) && at(site, JournalControl::durable) == end;
    }

    private void keepLastSegment(final String site) throws IOException {
        LinkTest.overtake(journal(site), new Retention(1, Long.MAX_VALUE));
        assertEquals(2L * SEGMENT_FRAMES, at(site, JournalControl::first));
    }

    private void copyDirectory(final String from, final String to) throws IOException {
        try (Stream<Path> paths = Files.walk(folder.resolve(from))) {
            for (final Path path : paths.toList()) {
                Files.copy(
                        path,
                        folder.resolve(to).resolve(folder.resolve(from).relativize(path)),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private Answer.Promoted promote(final String site, final boolean isForced) throws Exception {
        try (Promotion promotion = new Promotion(journal(site), isForced)) {
            until(() -> promotion.poll() != null);
            return promotion.poll();
        }
    }

    /** Leaves A running with 3 frames, which the stopped B has too. */
    private void copyToB() throws Exception {
        write("a/s", texts("x", 3));
        start("a");
        start("b", "a");
        until(() -> replicated(1) == 3);
        stop("b");
    }

    private void copyMoreToC() throws Exception {
        write("a/s", texts("y", 37));
        start("c", "a");
        until(() -> replicated(1) == 40);
        stop("c");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldCountALateSiteOnlyIfNoEarlierFrameWaits(final int required) throws Exception {
        LinkTest.create(journal("a"), SEGMENT_FRAMES, kernels);
        writeReplicated(required, 40);
        start("a");
        start("c", "a");
        until(() -> replicated(1) == 40);
        keepLastSegment("c");
        start("b", "c");
        until(() -> has("b", 40));
        stop("b");
        stop("c");
        writeReplicated(required, 1);
        start("b", "a");
        until(() -> replicated(1) == 41 || logged("b lacks earlier frames") > 0);

        assertEquals(required == 1 ? 41 : 0, replicated(required));
    }

    private void writeReplicated(final int required, final int count) throws IOException {
        try (LinkWriter writer =
                LinkWriter.open(journal("a"), kernels, new Acknowledgement.Replicated(required), Retention.ALL)) {
            for (int i = 0; i < count; i++) {
                assertTrue(writer.offer(new UnsafeBuffer(new byte[1]), 0, 1) >= 0);
            }
        }
    }

    /** A site without permissions gets this alert if it learns of a promotion first. */
    @Test
    void shouldEndTheAlertOfADrillWhenBothSitesFollowOneEpoch() throws Exception {
        write("a/s", texts("x", 3));
        start("a");
        start("b", "a");
        until(() -> has("b", 3));
        start("c", "a");
        until(() -> has("c", 3));
        stop("b");
        try (JournalControl control = JournalControl.open(journal("b"))) {
            control.peer("c").alert(Alert.NOT_PERMITTED);
        }
        start("b", "a", "c");
        until(() -> at("b", control -> control.peer("c").alert()) == null);
    }

    /** By the next turn, a writer can have filled the disk. */
    @Test
    void shouldGiveANewStreamItsIdentityAtOnce() throws Exception {
        creates = true;
        start("a");
        until(() -> JournalDirectory.hasJournal(journal("a")));
        assertTrue(Files.exists(journal("a").resolve("site-0")));
    }

    @Test
    void shouldNameAPeerUntilItIsConnectedEvenWithoutStreams() throws Exception {
        hasStream = false;
        start("b", "a");
        final LinkAgent site = (LinkAgent) sites.get("b");
        until(() -> site.site().unconnectedPeers().containsKey("a"));
        start("a");
        until(() -> site.site().unconnectedPeers().isEmpty());
    }

    @Test
    void shouldCountARenamedSiteOnceAndACopiedDirectoryAsAnother() throws Exception {
        copyToB();
        copyDirectory("b", "c");
        Files.delete(journal("b").resolve("site-0"));
        write("a/s", List.of("y"));
        startAs("b", "new", "a");
        until(() -> replicated(1) == 4);

        assertEquals(0, replicated(2));
        assertEquals(
                List.of("new"),
                at(
                        "a",
                        control ->
                                control.peers().stream().map(PeerStatus::name).toList()));
        stop("b");
        write("a/s", List.of("z"));
        start("c", "a");
        until(() -> replicated(1) == 5);
        assertEquals(0, replicated(2), "the site can have moved");
        start("b", "a");
        until(() -> replicated(2) == 5);
    }

    @Test
    void shouldCountASiteOnceThatHasMovedTwiceUnseen() throws Exception {
        copyToB();
        copyDirectory("b", "c");
        start("c");
        stop("c");
        copyDirectory("c", "d");
        start("d", "a");
        until(() -> at("a", control -> control.peer("d").confirmed()) == 3);

        assertEquals(0, replicated(2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void shouldNotGiveUpOfferedFramesForAFullDisk(final boolean hasLane) throws Exception {
        final Path disk = Files.createDirectory(folder.resolve("b"));
        assumeTrue(SmallDisk.mount(disk, "size=2m"), "skipped: this user may not mount");
        try {
            copyToB();
            write("a/s", texts("y".repeat(10_000), 3));
            stop("a");
            start("b", hasLane ? "a" : "c");
            SmallDisk.fillUp(disk);
            start("a", "b");
            final String refusal = assertThrows(IllegalStateException.class, () -> promote("b", true))
                    .getMessage();

            assertTrue(refusal.contains("because the disk is full"), refusal);
            assertFalse(refusal.contains("--force"), refusal);
            Files.delete(disk.resolve("filler"));
            assertEquals(
                    StreamEpoch.Cause.SWITCHOVER, promote("b", true).epoch().cause());
            assertEquals(read("a/s"), read("b/s"));
        } finally {
            SmallDisk.unmount(disk);
        }
    }

    @Test
    @Tag("slow")
    void shouldAlertForACloneAndKeepTheFirstProcess() throws Exception {
        copyToB();
        copyDirectory("b", "c");
        write("a/s", List.of("y"));
        start("b", "a");
        until(() -> replicated(1) == 4);
        startAs("c", "b", "a");
        until(() -> logged("reported: b runs twice") > 0);
        write("a/s", List.of("z"));
        until(() -> replicated(1) == 5);

        assertEquals(Alert.DUPLICATE, at("a", control -> control.peer("b").alert()));
        assertTrue(has("b", 5));
        assertFalse(has("c", 5));
    }

    @Test
    @Tag("slow")
    void shouldRecordNoGapWhileAPeerCanHaveTheFrames() throws Exception {
        copyToB();
        copyMoreToC();
        keepLastSegment("a");
        restarts = true;
        start("b", "a", "b", "c");
        until(() -> logged("--restart waits, because c") > 0 || has("b", 40));
        final String status = at(
                "b",
                control -> control.peer("a").alert() + " " + control.peer("a").failure());
        assertTrue(status.startsWith("GAP_WAITS --restart waits, because c "), status);
        start("c", "a", "b");
        until(() -> has("b", 40));
        until(() -> at("b", control -> control.peer("a").alert()) == null);

        assertEquals(read("c/s"), read("b/s"));
        assertEquals(1, logged("the peer b is this site"));
    }

    @Test
    @Tag("slow")
    void shouldFetchFromASiteThatOnlyConnectsToThePromotedOne() throws Exception {
        copyToB();
        copyMoreToC();
        stop("a");
        start("b", "a");
        start("c", "b");
        final Answer.Promoted result = promote("b", true);

        assertEquals(read("a/s"), read("b/s"));
        assertEquals("", result.missing());
        assertEquals(List.of("no answer from a. Data that exists only there is given up"), result.warnings());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void shouldNameAKnownLoss(final boolean hasService) throws Exception {
        copyToB();
        write("a/s", texts("y", 37));
        keepLastSegment("a");
        start("b", "a");
        until(() -> logged("add --restart") > 0);
        stop("a");
        if (!hasService) {
            stop("b");
        }
        final Answer.Promoted result = promote("b", true);

        assertTrue(result.missing().startsWith("this site lacks 37 frames that a had"), result::toString);
        assertTrue(
                result.warnings().getFirst().startsWith(hasService ? "no answer from a" : "no other site was asked"),
                result::toString);
    }

    @Test
    @Tag("slow")
    void shouldKeepWhatACopyHasAcknowledgedForACloneOfTheOriginal() throws Exception {
        copyToB();
        stop("a");
        copyDirectory("a", "c");
        write("c/s", texts("y", 5));
        start("c");
        start("b", "c");
        until(() -> has("b", 8));
        start("a", "b", "c");
        until(() -> logged("c is an original of the same epoch") > 0);

        assertEquals("", promote("a", true).missing());
        assertEquals(read("b/s"), read("a/s"));
    }

    @Test
    void shouldTakeBackTheLostEndOfAnOriginalBeforeItsNewEpoch() throws Exception {
        copyToB();
        stop("a");
        try (FileChannel segment = FileChannel.open(SegmentFiles.path(journal("a"), 0), StandardOpenOption.WRITE)) {
            segment.truncate(segment.size() / 2);
        }
        start("a"); // without a peer, it has no lane that could bring the frames
        start("b", "a");
        final Answer.Promoted result = promote("a", true);

        assertEquals("", result.missing());
        assertEquals(texts("x", 3), read("a/s"));
    }

    @Test
    void shouldRefuseASwitchoverFromAnOriginalWithoutAPeer() throws Exception {
        copyToB();
        start("b", "a");
        final String refusal = assertThrows(IllegalStateException.class, () -> promote("b", false))
                .getMessage();

        assertTrue(refusal.contains("the original at a has no peer"), refusal);
        write("a/s", texts("y", 2));
        until(() -> has("b", 5));
    }

    @Test
    void shouldWarnIfTheFormerOriginalCannotFollow() throws Exception {
        copyToB();
        stop("a");
        start("a", "c");
        start("b", "a");
        final Answer.Promoted result = promote("b", false);

        assertEquals(StreamEpoch.Cause.SWITCHOVER, result.epoch().cause());
        assertTrue(result.warnings().getFirst().startsWith("a cannot follow this site"), result::toString);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNameTheOtherFramesOfARestoredOriginal(final int lostCount) throws Exception {
        copyToB();
        stop("a");
        copyDirectory("a", "restored");
        write("a/s", texts("y", lostCount));
        start("a");
        start("b", "a");
        until(() -> has("b", 3 + lostCount));
        stop("a");
        stop("b");
        write("restored/s", texts("z", 1));
        startAs("restored", "a", "b");
        start("b");
        final String refusal = assertThrows(IllegalStateException.class, () -> promote("b", false))
                .getMessage();

        assertTrue(refusal.contains("a has other frames than this site"), refusal);
        assertEquals(
                new SiteRole.Original(),
                at("restored", control -> control.state().role()));
        assertEquals(
                List.of("a has other frames than this site, before frame 4. They are given up"),
                promote("b", true).warnings());
    }
}
