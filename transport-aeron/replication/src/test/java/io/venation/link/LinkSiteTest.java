package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.ShownExamples;
import io.venation.SmallDisk;
import io.venation.SmallProfile;
import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.Refusals;
import io.venation.journal.internal.SegmentFiles;
import io.venation.link.internal.proof.SignedHeads;
import io.venation.link.internal.request.Request;
import io.venation.link.internal.scrub.Verification;
import io.venation.link.internal.site.Caller;
import io.venation.link.internal.site.Promotion;
import io.venation.link.internal.site.ServiceLock;
import io.venation.log.Site;
import io.venation.seal.ResultCode;
import io.venation.security.KeyDirectory;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests sites with keys in an application, with the examples of the documents. The simulator adds the faults. */
@SmallProfile
@Timeout(120)
final class LinkSiteTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String addressA = FreePort.findAddress();
    private final String addressB = FreePort.findAddress();
    private KeyDirectory keysA;
    private KeyDirectory keysB;
    private Path ordersA;
    private Path ordersB;
    private boolean rewindsB;
    private Site siteB;

    private interface Application {
        void run(Path directory) throws Exception;
    }

    @BeforeEach
    void trust(@TempDir final Path folder) throws IOException {
        keysA = new KeyDirectory(folder.resolve("a/keys"));
        keysB = new KeyDirectory(folder.resolve("b/keys"));
        keysA.trust("site-b", keysB.key().id(), addressB, "read:orders", "promote:orders", "read:prices");
        keysB.trust("site-a", keysA.key().id(), addressA, "read:orders", "promote:orders", "read:prices");
        ordersA = folder.resolve("a/orders");
        ordersB = folder.resolve("b/orders");
    }

    private static void runSite(
            final KeyDirectory keys, final String address, final Path directory, final Application application)
            throws Exception {
        final Path home = directory.getParent();
        // begin site
        final boolean isNew = Files.notExists(directory);
        final Site.Builder builder = Site.builder(home).keys(keys).listen(address);
        try (Site site = builder.peer("site-b").stream(directory).create(true).start()) { // B omits create
            if (isNew) { // only the first start needs the peer
                site.awaitCaughtUp(Duration.ofMinutes(1));
            }
            application.run(directory);
        }
        // end
    }

    private static Site.Builder site(
            final LatticePlane plane,
            final KeyDirectory keys,
            final String address,
            final Path directory,
            final String... peers) {
        final Site.Builder builder =
                Site.builder(directory.getParent()).plane(plane).keys(keys).listen(address).stream(directory);
        Stream.of(peers).forEach(builder::peer);
        return builder;
    }

    private void runBoth(final Application application) throws Exception {
        try (LatticePlane plane = LatticePlane.launch();
                Site site = site(plane, keysB, addressB, ordersB, "site-a").start()) {
            siteB = site;
            runSite(keysA, addressA, ordersA, directory -> {
                await(() -> JournalDirectory.hasJournal(ordersB)); // a copy of an empty stream counts at once
                application.run(directory);
            });
        }
    }

    /** Promotes a site as the command does, and writes there. */
    private static void promote(final Path directory, final boolean isForced) throws Exception {
        try (Promotion promotion = new Promotion(directory, isForced)) {
            promotion.await(TIMEOUT);
        }
        writeOne(directory);
    }

    private static void switchOver(final Site site, final Path directory) throws Exception {
        // begin promote
        site.promote("orders"); // or failOver, which returns what it has given up
        try (LinkMessageWriter writer =
                LinkMessageWriter.open(directory, new Acknowledgement.Durable(), Retention.ALL)) {
            replayInputAfter(writer.recoveredPosition(), writer);
        }
        // end
    }

    private static long replayInputAfter(final long position, final LinkMessageWriter writer) {
        final byte[] text = ("after " + position).getBytes(StandardCharsets.UTF_8);
        return writer.offer(new UnsafeBuffer(text), 0, text.length, position + 1);
    }

    private static List<String> read(final Path directory) throws IOException {
        final List<String> texts = new ArrayList<>();
        try (LinkMessageReader reader = LinkMessageReader.open(directory)) {
            reader.readUnacknowledged();
            reader.poll(
                    (buffer, offset, length, _) -> texts.add(buffer.getStringWithoutLengthUtf8(offset, length)), 100);
        }
        return texts;
    }

    private static void await(final Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(5);
        }
    }

    private static LinkMessageWriter replicatedWriter(final Path directory) throws IOException {
        return LinkMessageWriter.open(directory, new Acknowledgement.Replicated(1), Retention.ALL);
    }

    @Test
    void shouldStopTheWriterAndSwapTheRoles() throws Exception {
        runBoth(_ -> {
            final LinkMessageWriter old = replicatedWriter(ordersA);
            assertTrue(old.awaitAcknowledged(replayInputAfter(-1, old), TIMEOUT));
            switchOver(siteB, ordersB);
            assertEquals(ResultCode.CLOSED, replayInputAfter(0, old));
            assertTrue(assertThrows(IOException.class, old::close).getMessage().contains("moves the stream to site-b"));
            assertThrows(StoreException.class, () -> replicatedWriter(ordersA));
            assertEquals("", siteB.failOver("orders"));
            promote(ordersA, false);
            await(() -> read(ordersB).equals(List.of("after -1", "after 0", "after 1")));
        });
        runSite(
                keysA,
                addressA,
                ordersA,
                directory -> assertEquals(3, read(directory).size())); // B is down
        ShownExamples.assertShown(getClass(), "site", "docs/reference/link.md");
        ShownExamples.assertShown(getClass(), "promote", "docs/reference/failover.md");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void shouldWarnIfTheFormerOriginalCannotUseItsDisk(final boolean isFull, @TempDir final Path disk)
            throws Exception {
        assumeTrue(SmallDisk.mount(disk, "size=2m"), "skipped: this user may not mount");
        ordersA = disk.resolve("orders");
        try {
            runBoth(_ -> {
                try (LinkMessageWriter writer = replicatedWriter(ordersA)) {
                    assertTrue(writer.awaitAcknowledged(replayInputAfter(-1, writer), TIMEOUT));
                }
                if (isFull) {
                    SmallDisk.fillUp(disk);
                }
                try (Promotion promotion =
                                new Promotion(ordersB, new Request.Promote(false, false, true), Caller.SYSTEM);
                        JournalControl a = JournalControl.open(ordersA)) {
                    final String warnings = promotion.await(TIMEOUT).warnings().toString();

                    assertTrue(warnings.matches(isFull ? ".site-a does not follow .*No space.*" : ".."), warnings);
                    assertTrue(a.peer("site-b").isSource());
                }
            });
        } finally {
            SmallDisk.unmount(disk);
        }
    }

    @Test
    void shouldLockAFileThatHasReplacedItsLock() throws Exception {
        runBoth(directory -> {
            final Path lock = directory.resolve(Refusals.SERVICE).resolve(StoreLock.NAME);
            Files.move(Files.createFile(lock.resolveSibling("new")), lock, StandardCopyOption.ATOMIC_MOVE);
            await(() -> Files.size(lock) > 0); // the holder writes its process id
            promote(ordersB, false);
            promote(ordersA, false);
            assertEquals(List.of("after -1", "after 0"), read(ordersA));
        });
    }

    @Test
    void shouldListenAgainAfterItsSocketWasDeleted() throws Exception {
        runBoth(_ -> {
            await(() -> Files.deleteIfExists(ordersB.resolve("run/socket")));
            promote(ordersB, false);
            assertEquals(List.of("after -1"), read(ordersB));
        });
    }

    @Test
    void shouldGiveTwoPromotionsAtOneSiteTheSameEpoch() throws Exception {
        runBoth(_ -> {
            try (Promotion first = new Promotion(ordersB, false);
                    Promotion second = new Promotion(ordersB, false)) {
                await(() -> Stream.of(Optional.ofNullable(first.poll()), Optional.ofNullable(second.poll()))
                        .allMatch(Optional::isPresent));
                assertEquals(1, first.poll().epoch().number());
                assertEquals(first.poll().epoch(), second.poll().epoch());
            }
        });
    }

    @Test
    @Tag("slow")
    void shouldRestoreTheSignaturesOfEarlierSegments() throws Exception {
        final FrameKernels kernels = Kernels.select();
        LinkTest.create(ordersA, 8, kernels);
        try (LinkWriter writer = LinkWriter.open(ordersA, kernels, new Acknowledgement.Durable(), Retention.ALL)) {
            for (int i = 0; i < 20; i++) {
                assertTrue(writer.offer(new UnsafeBuffer(new byte[] {1}), 0, 1) >= 0);
            }
        }
        runBoth(_ -> {
            await(() -> hasBothSignatures(ordersA, 0) && hasBothSignatures(ordersA, 8));
            await(() -> hasBothSignatures(ordersB, 0) && hasBothSignatures(ordersB, 8));
            Files.delete(SegmentFiles.headsPath(ordersA, 0));
            MessageJournal.flipBit(SegmentFiles.headsPath(ordersB, 8), 200);
            for (final Path directory : List.of(ordersA, ordersB)) {
                Verification.run(directory, kernels, SystemEpochClock.INSTANCE);
            }
            await(() -> hasBothSignatures(ordersA, 0) && hasBothSignatures(ordersB, 8));
            assertEquals(
                    2,
                    FrameProof.check(FrameProof.make(ordersA, 5, kernels), kernels)
                            .nodes()
                            .size());
        });
    }

    private static boolean hasBothSignatures(final Path directory, final long segment) throws IOException {
        return SignedHeads.read(directory, segment).stream()
                        .filter(head -> head != null && head.end() == segment + 8 && head.isValid())
                        .count()
                == 2;
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "0.0.0.0"})
    void shouldNotWaitForItsOwnAddress(final String host) throws Exception {
        keysA.trust("site-b", keysB.key().id(), addressA, "read:orders"); // no handshake with this peer can succeed
        try (LatticePlane plane = LatticePlane.launch();
                Site _ = site(plane, keysA, addressA.replace("127.0.0.1", host), ordersA, "site-b")
                        .create(true)
                        .start()) {
            assertTrue(JournalDirectory.hasJournal(ordersA));
        }
    }

    @Test
    @Tag("slow")
    void shouldKeepTheFramesOfAReadOnlySiteFromTheOriginal(@TempDir final Path clone) throws Exception {
        final String addressC = FreePort.findAddress();
        final KeyDirectory keysC = new KeyDirectory(clone.resolve("keys"));
        keysC.trust("site-b", keysB.key().id(), addressB, "read:orders");
        keysB.trust("site-c", keysC.key().id(), addressC, "read:orders");
        final Path ordersC = clone.resolve("orders");
        writeOne(ordersA);
        copyFiles(ordersA, ordersC);
        writeOne(ordersC);
        try (LatticePlane b = LatticePlane.launch();
                LatticePlane c = LatticePlane.launch();
                Site _ = site(c, keysC, addressC, ordersC).start();
                Site _ = site(b, keysB, addressB, ordersB, "site-c").start()) {
            await(() -> JournalDirectory.hasJournal(ordersB) && read(ordersB).size() == 2);
        }
        runUntil(() -> alert(ordersA, "site-b") == Alert.ROLLED_BACK, () -> null);

        assertEquals(List.of("after -1"), read(ordersA));
        writeOne(ordersA);
        writeOne(ordersA);
        rewindsB = true;
        runUntil(() -> Files.exists(ordersB.resolve("tail-1")) && read(ordersB).equals(read(ordersA)), () -> null);
    }

    @Test
    void shouldLetNoWriterCreateASecondOriginal() throws Exception {
        try (LatticePlane plane = LatticePlane.launch();
                Site _ = site(plane, keysA, addressA, ordersA, "site-b")
                        .create(true)
                        .start()) {
            assertTrue(assertThrows(StoreException.class, () -> replicatedWriter(ordersA))
                    .getMessage()
                    .contains("has no stream yet"));
            assertFalse(JournalDirectory.hasJournal(ordersA));
        }
    }

    @Test
    @Tag("slow")
    void shouldOutliveATruncatedControlFile() throws Exception {
        runBoth(_ -> {
            writeOne(ordersA);
            for (final Path directory : List.of(ordersA, ordersB)) {
                await(() -> read(ordersB).size() == (directory.equals(ordersA) ? 1 : 2));
                final Path control = directory.resolve("control");
                Files.write(control, new byte[0]);
                await(() -> Files.size(control) == 565_248 && Files.readAllBytes(control)[0] != 0);
                await(() -> tryWriteOne(ordersA));
            }
            await(() -> read(ordersB).equals(List.of("after -1", "after 0", "after 1")));
        });
    }

    @Test
    @Tag("slow")
    void shouldAlertForAClonedOriginalAndKeepItsFramesOut() throws Exception {
        writeOne(ordersA);
        copyFiles(ordersA, ordersB);
        writeOne(ordersB);
        runUntil(() -> alert(ordersA, "site-b") == Alert.TWIN, () -> {
            promote(ordersA, true);
            await(() -> alert(ordersB, "site-a") == Alert.NEEDS_REWIND);
            return null;
        });
        assertEquals(List.of("after -1", "after 0"), read(ordersA));
        rewindsB = true;
        runUntil(() -> isCopy(ordersB) && alert(ordersB, "site-a") == null, () -> null);
    }

    private static void copyFiles(final Path from, final Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    private static boolean isCopy(final Path directory) throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            return control.isCopy();
        }
    }

    @Test
    @Tag("slow")
    void shouldStayWithItsSourceIfACloneOfItHasMoreFrames(@TempDir final Path clone) throws Exception {
        final String addressC = FreePort.findAddress();
        final KeyDirectory keysC = new KeyDirectory(clone.resolve("keys"));
        keysC.trust("site-b", keysB.key().id(), addressB, "read:orders");
        keysB.trust("site-c", keysC.key().id(), addressC, "read:orders");
        final Path ordersC = clone.resolve("orders");
        writeOne(ordersA);
        copyFiles(ordersA, ordersC);
        for (int i = 0; i < 5; i++) {
            writeOne(ordersC);
        }
        try (LatticePlane a = LatticePlane.launch();
                LatticePlane b = LatticePlane.launch();
                LatticePlane c = LatticePlane.launch();
                Site _ = site(a, keysA, addressA, ordersA, "site-b").start();
                Site copy =
                        site(b, keysB, addressB, ordersB, "site-a", "site-c").start()) {
            await(() -> JournalDirectory.hasJournal(ordersB) && read(ordersB).size() == 1);
            try (Site _ = site(c, keysC, addressC, ordersC, "site-b").start()) {
                await(() -> knows(ordersB, "site-c") && knows(ordersC, "site-b"));
                copy.awaitCaughtUp(TIMEOUT);
                writeOne(ordersA);
                await(() -> read(ordersB).size() > 1);
                assertEquals(read(ordersA), read(ordersB));
            }
        }
    }

    private static boolean knows(final Path directory, final String peer) throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            return control.peers().stream().anyMatch(site -> site.name().equals(peer));
        }
    }

    @Test
    @Tag("slow")
    void shouldAlertIfTheOriginalHasLostItsDirectory() throws Exception {
        runBoth(_ -> writeOne(ordersA));
        ordersA = ordersA.resolveSibling("new").resolve("orders");
        runUntil(() -> JournalDirectory.hasJournal(ordersA) && alert(ordersA, "site-b") == Alert.NO_ORIGINAL, () -> {
            promote(ordersA, true);
            await(() -> read(ordersB).equals(List.of("after -1", "after 0")) && alert(ordersA, "site-b") == null);
            return null;
        });
    }

    /** Writes one message at an original. */
    private static void writeOne(final Path directory) throws IOException {
        try (LinkMessageWriter writer =
                LinkMessageWriter.open(directory, new Acknowledgement.Durable(), Retention.ALL)) {
            replayInputAfter(writer.recoveredPosition(), writer);
        }
    }

    /** Returns false while the site of this process has the journal open to repair it. */
    private static boolean tryWriteOne(final Path directory) throws IOException {
        try {
            writeOne(directory);
            return true;
        } catch (final StoreException e) {
            if (!e.getMessage().contains("open for writing in this process")) {
                throw e;
            }
            return false;
        }
    }

    private static Alert alert(final Path directory, final String peer) throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            return control.peers().stream()
                    .filter(site -> site.name().equals(peer))
                    .findAny()
                    .map(PeerStatus::alert)
                    .orElse(null);
        }
    }

    private void runUntil(final Callable<Boolean> condition, final Callable<?> then) throws Exception {
        try (LatticePlane a = LatticePlane.launch();
                LatticePlane b = LatticePlane.launch();
                Site _ = site(b, keysB, addressB, ordersB, "site-a")
                        .rewind(rewindsB)
                        .start();
                Site _ =
                        site(a, keysA, addressA, ordersA, "site-b").create(true).start()) {
            await(condition);
            then.call();
        }
    }

    @Test
    @Tag("slow")
    void shouldOnlyAlertForADrillAndStopWithThePermission() throws Exception {
        keysA.trust("site-b", keysB.key().id(), addressB, "read:orders");
        runBoth(_ -> {
            await(() -> JournalDirectory.hasJournal(ordersB) && ServiceLock.isHeld(ordersB));
            final LinkMessageWriter writer = replicatedWriter(ordersA);
            assertTrue(assertThrows(StoreException.class, () -> promote(ordersB, false))
                    .getMessage()
                    .contains("promote:orders"));
            promote(ordersB, true);
            await(() -> writer.control().peer("site-b").alert() == Alert.NOT_PERMITTED);
            assertTrue(replayInputAfter(-1, writer) > 0);
            keysA.trust("site-b", keysB.key().id(), addressB, "read:orders", "promote:orders");
            await(() -> writer.failure() != null);
            assertEquals(0, writer.acknowledgedCount());
            assertTrue(
                    assertThrows(IOException.class, writer::close).getMessage().contains("has taken the stream over"));
        });
    }

    @Test
    @Tag("slow")
    void shouldAddAStreamWithoutARestart() throws Exception {
        final List<Path> atA = new CopyOnWriteArrayList<>();
        final List<Path> atB = new CopyOnWriteArrayList<>();
        final Site.Builder a =
                Site.builder(ordersA.getParent()).keys(keysA).listen(addressA).peer("site-b");
        final Site.Builder b =
                Site.builder(ordersB.getParent()).keys(keysB).listen(addressB).peer("site-a");
        a.plan().directories = () -> atA;
        b.plan().directories = () -> atB;
        try (Site _ = b.start();
                Site _ = a.create(true).start()) {
            for (final String name : List.of("orders", "prices")) {
                final Path directory = ordersA.resolveSibling(name);
                atA.add(directory);
                atB.add(ordersB.resolveSibling(name));
                await(() -> ServiceLock.isHeld(directory) && JournalDirectory.hasJournal(directory));
                try (LinkMessageWriter writer = replicatedWriter(directory)) {
                    assertTrue(writer.awaitAcknowledged(replayInputAfter(-1, writer), TIMEOUT));
                }
                assertEquals(List.of("after -1"), read(ordersB.resolveSibling(name)));
            }
        }
    }
}
