package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LineOptions;
import io.venation.file.FileTreeImporter;
import io.venation.file.TargetFileTree;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryWriter;
import io.venation.object.ObjectWriter;
import io.venation.session.Protocol;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionServer;
import io.venation.store.MemoryFrameStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the target while a copy is in progress, and transfers between different versions. */
@SmallProfile
class TargetModesTest {
    @TempDir
    private Path work;

    private static Path directory(final Path path, final int mode) throws IOException {
        return Files.setAttribute(Files.createDirectory(path), "unix:mode", mode);
    }

    private static String mode(final Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPermitNoMoreThanTheSourceWhileFilesArrive(final boolean isExisting) throws Exception {
        final Path source = directory(work.resolve("source"), 0750);
        Files.write(directory(source.resolve("inner"), 01770).resolve("file"), new byte[2_000_000]);
        final Path target = work.resolve("target");
        if (isExisting) {
            directory(directory(target, 0777).resolve("inner"), 0777);
        }
        try (TestLink link = new TestLink(TestLink.Channel.IPC, target);
                SendAgent sender = link.sender(source)) {
            Turns.until(() -> sender.sentBytes() > 1_000_000, sender, link.receiver); // more than the window
            assertEquals(isExisting ? "750" : "700", mode(target));
            assertEquals(isExisting ? "1770" : "700", mode(target.resolve("inner")));
            assertNull(link.finish(sender).failure());
        }
        TreeComparison.assertSame(source, target, "at the end");
    }

    @Test
    void shouldNotRestoreSetuidThatAnObjectContains() throws IOException {
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
            final DirectoryWriter writer = new DirectoryWriter(store);
            writer.add(new DirectoryEntry.File(
                    ByteName.of("tool"), 06755, Instant.EPOCH, 0, new ObjectWriter(store).finish()));
            StoreFolder.restore(store, writer.finish(), true, work.resolve("copy"));
        }
        assertEquals("755", mode(work.resolve("copy/tool")));
    }

    @Test
    void shouldMakeEachNewDirectoryDurableInItsParent() throws IOException {
        final Path events = work.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            new TargetFileTree(work.resolve("a/b"), new byte[0], false, null).close();
            recording.dump(events);
        }
        final List<String> forced = RecordingFile.readAllEvents(events).stream()
                .map(event -> event.getString("path"))
                .toList();
        assertTrue(forced.containsAll(List.of(work.toString(), work.resolve("a").toString())), forced::toString);
    }

    /** Sends to a receiver that supports only version 2 of the protocol. */
    private static TransferSummary sendToOlder(
            final TransferSource source, final ReceiveOptions.Target target, final List<String> warnings)
            throws Exception {
        final Protocol older = new Protocol(
                TransferProtocol.PROTOCOL.schemaId(),
                1,
                2,
                Protocol.Frames.TO_SERVER,
                "sender",
                "receiver",
                "venation receive");
        final ReceiveOptions options = new ReceiveOptions(target, _ -> true, "all", null, _ -> {});
        try (EmbeddedDriver driver =
                EmbeddedDriver.launch(LineOptions.ofProperties(), EmbeddedDriver.LINE_SILENCE_NS)) {
            final SessionContext context =
                    new SessionContext(driver.aeron(), Kernels.select(), () -> 0, new SecureRandom(), null, false);
            try (SessionServer server = new SessionServer(
                            context,
                            older,
                            SessionEndpoint.ipc(),
                            new SessionServer.Options(1, null, 0),
                            session -> new InboundTransfer(
                                    session,
                                    context,
                                    options,
                                    ReceivePolicy.DEFAULT,
                                    new HeapBudget(0),
                                    null,
                                    new StoreSpace(null)));
                    SendAgent sender = new SendAgent(context, SessionEndpoint.ipc(), source, TestLink.SUITE)) {
                sender.onWarning(warnings::add);
                Turns.until(() -> sender.summary() != null, sender, Turns.of(server::doWork));
                return sender.summary();
            }
        }
    }

    @Test
    void shouldWarnOrRefuseIfTheReceiverIsOlder() throws Exception {
        final Path source = directory(work.resolve("source"), 0755);
        directory(source.resolve("spool"), 01777);
        final TransferSource files = new TransferSource.Files(source);
        final List<String> warnings = new ArrayList<>();
        assertNull(sendToOlder(files, new ReceiveOptions.Folder(work.resolve("copy"), null), warnings)
                .failure());
        assertEquals("755", mode(work.resolve("copy/spool")));

        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
            final ReceiveOptions.Target target = new ReceiveOptions.Store(store, TestLink.SUITE);
            final FileTreeImporter importer = new FileTreeImporter(store, _ -> {});
            assertEquals(
                    importer.put(work.resolve("copy")).root(),
                    sendToOlder(files, target, warnings).root());

            final String failure = sendToOlder(
                            new TransferSource.StoredObject(
                                    store, importer.put(source).root()),
                            target,
                            warnings)
                    .failure();
            assertTrue(failure.contains("Upgrade Venation there"), failure);
        }
        assertEquals(2, warnings.size(), warnings::toString);
        warnings.forEach(line -> assertTrue(line.contains("spool: sticky dropped (mode 1777 becomes 755)"), line));
    }
}
