package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import io.venation.store.MappedFrameStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Interrupts transfers whose sender waits for the receiver, and tests how long a receiver waits for a silent sender. */
@SmallProfile
final class ContinuedTransferTest {
    private static final int FILE_COUNT = 8;
    private static final int FILE_LENGTH = 100_000;
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(10);

    @TempDir
    private Path folder;

    private Path source;
    private final List<String> interruptions = new ArrayList<>();

    @BeforeEach
    void fill() throws IOException {
        source = Files.createDirectory(folder.resolve("source"));
        for (int i = 0; i < FILE_COUNT; i++) {
            new TestTree(i).fill(source.resolve("file" + i), FILE_LENGTH);
        }
    }

    private SendAgent sender(final TestLink link) {
        return new SendAgent(
                link.context(),
                link.sending,
                new TransferSource.Files(source),
                TestLink.SUITE,
                PATIENCE_NS,
                interruptions::add);
    }

    /** Lets the clock run, so that the sender connects again. */
    private static BooleanSupplier later(final TestLink link, final BooleanSupplier condition) {
        return () -> {
            link.nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(1));
            return condition.getAsBoolean();
        };
    }

    @ParameterizedTest
    @EnumSource(names = {"IPC", "UDP_62400"})
    void shouldNotSendFilesAgainThatAreInPlace(final TestLink.Channel channel) throws Exception {
        try (TestLink link = new TestLink(channel, folder.resolve("target"));
                SendAgent sender = sender(link)) {
            Turns.until(() -> sender.sentBytes() >= 5 * FILE_LENGTH, sender, link.receiver);
            Turns.until(() -> Files.exists(link.target.resolve("file0")), link.receiver);
            link.receiver.close();
            final long inPlace = link.lastReceived().files();
            assertTrue(inPlace > 0 && inPlace < FILE_COUNT, "inPlace=" + inPlace);
            Turns.until(() -> !interruptions.isEmpty(), sender);
            link.nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
            Files.writeString(source.resolve("file0"), "changed meanwhile");

            link.openReceiver();
            Turns.until(later(link, () -> sender.summary() != null), sender, link.receiver);
            assertNull(sender.summary().failure());
            assertEquals(FILE_COUNT, sender.summary().files());
            assertEquals(FILE_COUNT - inPlace + 1, link.lastReceived().files());
            assertEquals(1, interruptions.size(), interruptions::toString);
            TreeComparison.assertSame(source, link.target, "continued");
        }
    }

    @Test
    void shouldNotSendEqualFilesAgain() throws Exception {
        try (TestLink link = new TestLink(TestLink.Channel.IPC, folder.resolve("target"), true)) {
            Files.createDirectories(link.target);
            for (int i = 0; i < FILE_COUNT; i++) { // the index knows none of these copies
                Files.copy(
                        source.resolve("file" + i),
                        link.target.resolve("file" + i),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
            Files.createFile(source.resolve("fresh"));
            new TestTree(9).fill(source.resolve("last"), 4_000_000);
            try (SendAgent sender = new SendAgent(
                    link.context(),
                    link.sending,
                    new TransferSource.Files(source),
                    TestLink.live(),
                    TestLink.SUITE,
                    PATIENCE_NS,
                    interruptions::add)) {
                Turns.until(() -> sender.sentBytes() > FILE_COUNT * FILE_LENGTH, sender, link.receiver);
                Turns.until(() -> Files.exists(link.target.resolve("fresh")), link.receiver);
                link.receiver.close();
                Turns.until(() -> !interruptions.isEmpty(), sender);
                link.openReceiver();
                assertNull(link.finish(sender).failure());
                assertEquals(1, link.lastReceived().files());
            }
        }
    }

    @Test
    void shouldContinueASingleFile() throws Exception {
        source = source.resolve("file0");
        try (TestLink link = new TestLink(TestLink.Channel.IPC, folder.resolve("inbox")).asInbox();
                SendAgent sender = sender(link)) {
            final Path copy = link.target.resolve("file0");
            Turns.until(() -> Files.exists(copy), sender, link.receiver);
            link.receiver.close(); // before the sender knows that all is complete
            final FileTime modified = Files.getLastModifiedTime(copy);
            Turns.until(() -> sender.summary() != null || !interruptions.isEmpty(), sender);
            link.nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
            link.openReceiver();
            Turns.until(later(link, () -> sender.summary() != null), sender, link.receiver);
            assertNull(sender.summary().failure());
            assertEquals(1, sender.summary().files());
            assertEquals(modified, Files.getLastModifiedTime(copy));
            assertEquals(-1, Files.mismatch(source, copy));
        }
    }

    /** The receiver disappears after it was sent a file, but before it has put the file in place. */
    @Test
    void shouldReplaceAnOlderVersionWithTheSameLengthAndTime() throws Exception {
        final Path target = Files.createDirectory(folder.resolve("target"));
        final Path old = target.resolve("file0");
        new TestTree(99).fill(old, FILE_LENGTH);
        Files.setAttribute(old, "unix:mode", (int) Files.getAttribute(source.resolve("file0"), "unix:mode") & 0777);
        Files.setLastModifiedTime(old, Files.getLastModifiedTime(source.resolve("file0")));
        try (TestLink link = new TestLink(TestLink.Channel.IPC, target, true); // with the system's clock
                SendAgent sender = sender(link)) {
            Turns.until(() -> sender.sentBytes() > 0, sender, link.receiver);
            Turns.until(() -> sender.sentBytes() > FILE_LENGTH, sender);
            link.receiver.close();
            assertEquals(0, link.lastReceived().files());
            Turns.until(() -> !interruptions.isEmpty(), sender);
            link.openReceiver();
            Turns.until(() -> sender.summary() != null, sender, link.receiver);
            assertNull(sender.summary().failure());
            TreeComparison.assertSame(source, target, "continued");
        }
    }

    @Test
    void shouldContinueIntoAStore() throws Exception {
        try (MappedFrameStore store = StoreFolder.open(folder.resolve("store"));
                TestLink link = new TestLink(TestLink.Channel.IPC, null)) {
            link.keepIn(store);
            try (SendAgent sender = sender(link)) {
                Turns.until(() -> store.frameCount() > 20, sender, link.receiver);
                link.receiver.close();
                final long inPlace = store.frameCount();
                Turns.until(() -> !interruptions.isEmpty(), sender);
                link.openReceiver();
                Turns.until(later(link, () -> sender.summary() != null), sender, link.receiver);
                assertNull(sender.summary().failure());
                assertEquals(inPlace, link.lastReceived().shared());
                assertTrue(store.roots().containsKey(sender.summary().root()));
            }
        }
    }

    @Test
    void shouldFailWhenItsPatienceIsOver() throws Exception {
        try (TestLink link = new TestLink(TestLink.Channel.IPC, folder.resolve("target"));
                SendAgent sender = sender(link)) {
            Turns.until(() -> sender.sentBytes() > 0, sender, link.receiver);
            link.receiver.close();
            Turns.until(() -> !interruptions.isEmpty(), sender);
            link.nanos.addAndGet(PATIENCE_NS - 1);
            for (int i = 0; i < 100; i++) {
                sender.doWork();
            }
            assertNull(sender.summary());
            link.nanos.addAndGet(1);
            Turns.until(() -> sender.summary() != null, sender);
            final String failure = sender.summary().failure();
            assertTrue(failure.startsWith(interruptions.getFirst()), failure);
            assertTrue(failure.contains("did not return within 600 s"), failure);
        }
    }

    @Test
    void shouldNotWaitForAReceiverThatNeverWasThere() throws Exception {
        try (TestLink link = new TestLink(TestLink.Channel.IPC, folder.resolve("target"))) {
            link.receiver.close();
            try (SendAgent sender = sender(link)) {
                sender.doWork();
                link.nanos.addAndGet(TimeUnit.SECONDS.toNanos(10));
                Turns.until(() -> sender.summary() != null, sender);
                assertTrue(sender.summary().failure().startsWith("no receiver at "), sender.summary()::failure);
                assertTrue(interruptions.isEmpty());
            }
        }
    }

    @Test
    void shouldEndTheSessionOfASilentSender() throws Exception {
        try (TestLink link = new TestLink(TestLink.Channel.IPC, folder.resolve("target"));
                SendAgent sender = sender(link)) {
            Turns.until(() -> sender.sentBytes() > 0, sender, link.receiver);
            link.nanos.addAndGet(TimeUnit.HOURS.toNanos(1)); // one turn of the receiver waits for its disk
            Turns.until(() -> sender.sentBytes() >= 5 * FILE_LENGTH, sender, link.receiver);
            for (int i = 0; i < 600; i++) {
                link.nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
                link.receiver.doWork();
                assertTrue(link.received.isEmpty(), "i=" + i);
            }
            Turns.until(
                    () -> {
                        link.nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
                        return !link.received.isEmpty();
                    },
                    link.receiver);
            final String failure = link.lastReceived().failure();
            assertTrue(failure.endsWith("has sent nothing for 10 min"), failure);

            Turns.until(later(link, () -> sender.summary() != null), sender, link.receiver);
            assertNull(sender.summary().failure(), "the sender has continued");
            TreeComparison.assertSame(source, link.target, "continued");
        }
    }
}
