package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.BridgeProcesses.awaitError;
import static io.venation.cli.internal.command.link.BridgeProcesses.count;
import static io.venation.cli.internal.command.link.BridgeProcesses.guide;
import static io.venation.cli.internal.command.link.BridgeProcesses.kill;
import static io.venation.cli.internal.command.link.BridgeProcesses.messages;
import static io.venation.cli.internal.command.link.BridgeProcesses.read;
import static io.venation.cli.internal.command.link.BridgeProcesses.terminate;
import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.AeronCounters;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FrameDescriptor;
import io.venation.SmallDisk;
import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Polling;
import io.venation.cli.internal.text.StatusJson;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageWriter;
import io.venation.link.internal.write.SessionMark;
import io.venation.metrics.Metric;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code link write --from-aeron}. */
final class FromAeronTest extends StockDriverTest {
    private static final String UNKNOWN_START = "possible gap in Aeron session 7 after position 0";

    private Forked bridge(final String options) throws Exception {
        return processes.serve(words("write", "--from-aeron " + options));
    }

    private static UnsafeBuffer bytes(final String text) {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static void offer(final Publication publication, final String text) throws Exception {
        Polling.until(() -> publication.offer(bytes(text)) > 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ipc", "udp", "spy"})
    void shouldKeepTheBoundariesAndTheOrderOfEachPublisher(final String kind) throws Exception {
        final String channel = kind.equals("ipc")
                ? IPC
                : "aeron:udp?ssc=" + kind.equals("spy") + "|rcv-wnd=4k|endpoint=127.0.0.1:" + FreePort.find();
        final Forked bridge = bridge(
                (kind.equals("spy") ? "aeron-spy:" : "") + channel + (kind.equals("udp") ? " --open" : "") + " --json");
        final Publication first = aeron.addExclusivePublication(channel, streamId);
        final Publication second = aeron.addExclusivePublication(channel, streamId);
        for (int i = 0; i < 400; i++) {
            offer(first, PlainAeron.message(1_000 + i));
            offer(second, PlainAeron.message(2_000 + i));
        }
        offer(first, "");
        if (kind.equals("udp")) {
            bridge.waitFor(() -> count(journal) == 801);
        }
        assertTrue(terminate(bridge).out().endsWith("\"next\":801,\"gaps\":0}\n"), bridge.out());
        final List<String> written = read(journal);
        assertEquals(
                messages(1_000, 1_400),
                written.stream().filter(text -> text.startsWith("1")).toList());
        assertEquals(
                messages(2_000, 2_400),
                written.stream().filter(text -> text.startsWith("2")).toList());
    }

    @Test
    void shouldEndAnIdleBridgeAtATakeOver() throws Exception {
        final Forked bridge = bridge(IPC);
        offer(aeron.addExclusivePublication(IPC, streamId), "tea");
        bridge.waitFor(() -> count(journal) == 1);
        try (JournalControl control = JournalControl.open(journal)) {
            LinkStatusTest.fence(control);
        }
        final CommandRun run = bridge.outcome();
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().contains("Write at that site. The messages from 0 to 0 are acknowledged"), run::toString);
    }

    @Test
    @Tag("slow")
    void shouldReportOnlyWhatAnotherSubscriberHasPassed() throws Exception {
        final Subscription other = aeron.addSubscription(IPC, streamId);
        final Publication publication = aeron.addExclusivePublication(IPC + "|session-id=7", streamId);
        offer(publication, "tea");
        terminate(bridge(IPC));
        assertEquals(
                "0 bytes in 0 messages written, the next has number 1\n",
                terminate(bridge(IPC)).out());
        offer(publication, "milk");
        Polling.until(() -> other.poll((_, _, _, _) -> {}, 2) == 2);
        offer(publication, "rice");
        final CommandRun run = terminate(bridge(IPC + " --json"));
        assertTrue(guide().contains("\n" + run.err().lines().toList().getLast() + "\n"), run::toString);
        assertTrue(run.out().contains("\"session\":7,\"from\":64,\"to\":128,\"next\":1}"), run::toString);
        assertEquals(List.of("tea", "rice"), read(journal));
        final String noted =
                new JournalCommands(journal).run("read --from 1", "").err();
        assertTrue(guide().contains("\n" + noted.lines().toList().get(2) + "\n"), noted);

        final byte[] marks = Files.readAllBytes(journal.resolve(SessionFile.NAME));
        marks[42] ^= 1;
        Files.write(journal.resolve(SessionFile.NAME), marks);
        offer(publication, "salt");
        final String errors = terminate(bridge(IPC)).err();
        assertTrue(errors.contains("was damaged") && errors.contains(UNKNOWN_START), errors);
        assertEquals(List.of("tea", "rice", "rice", "salt"), read(journal));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportOnlyAPossibleGapAfterALossOfTheSessions(final boolean isDeleted) throws Exception {
        final Subscription other = aeron.addSubscription(IPC, streamId);
        final Publication publication = aeron.addExclusivePublication(IPC + "|session-id=7", streamId);
        offer(publication, "tea");
        terminate(bridge(IPC));
        Polling.until(() -> other.poll((_, _, _, _) -> {}, 1) == 1);
        if (isDeleted) {
            Files.delete(journal.resolve(SessionFile.NAME));
        } else {
            Files.write(journal.resolve(SessionFile.NAME), new byte[0]);
            assertContains("was damaged", append(journal, "milk").err()); // repairs the file
        }
        assertContains(UNKNOWN_START, terminate(bridge(IPC)).err());
    }

    private static CommandRun append(final Path directory, final String line) {
        return CommandRun.withInput(bytes(line).byteArray(), "link", "write", directory.toString(), "--lines");
    }

    private static void failOver(final Path directory) {
        assertEquals(
                0,
                CommandRun.of("link", "promote", directory.toString(), "--force", "--alone")
                        .exitCode());
    }

    /** Uses the offsets of the format's page. */
    private byte[] editFirstMark(final Consumer<ByteBuffer> edit) throws IOException {
        final byte[] marks = Files.readAllBytes(journal.resolve(SessionFile.NAME));
        final ByteBuffer mark = ByteBuffer.wrap(marks).order(ByteOrder.LITTLE_ENDIAN);
        assertEquals("VAS", new String(marks, 0, 3, StandardCharsets.US_ASCII));
        edit.accept(mark);
        final CRC32C checksum = new CRC32C();
        checksum.update(marks, 0, 124);
        mark.putInt(124, (int) checksum.getValue());
        Files.write(journal.resolve(SessionFile.NAME), marks);
        return marks;
    }

    private void replicate(final Path from, final Path to) throws Exception {
        final String address = "127.0.0.1:" + FreePort.find();
        final Forked source = processes.start("link", "source", from.toString(), "--listen", address);
        final Forked sink = processes.serve("link", "sink", address, to.toString(), "--rewind");
        final List<String> expected = read(from);
        sink.waitFor(() -> read(to).equals(expected));
        terminate(sink);
        terminate(source);
    }

    @Test
    @Tag("slow")
    void shouldNotCountTheMessagesOfAnotherSiteAfterAFailback() throws Exception {
        final Publication publication = aeron.addExclusivePublication(IPC, streamId);
        final Forked first = bridge(IPC);
        offer(publication, "tea");
        first.waitFor(() -> count(journal) == 1);
        terminate(first);
        editFirstMark(mark -> mark.putLong(72, Long.MAX_VALUE)); // as a kill at the start of a batch leaves it
        final Path standby = folder.resolve("standby");
        replicate(journal, standby);
        failOver(standby);
        assertEquals(0, append(standby, "rice").exitCode());
        replicate(standby, journal);

        failOver(journal);
        final Forked second = bridge(IPC);
        offer(publication, "milk");
        offer(publication, "salt");
        second.waitFor(() -> read(journal).contains("salt"));
        assertEquals(List.of("tea", "rice", "milk", "salt"), read(journal));
        assertTrue(terminate(second).err().contains("has followed another site"), second.err());
        assertEquals("", append(journal, "oil").err());
        editFirstMark(mark -> mark.putLong(80, mark.getLong(80) + 1));
        assertTrue(append(journal, "oil").err().contains("has followed another site"));
    }

    @Test
    @Tag("slow")
    void shouldTellAllSitesThatAPublicationCanHaveComeAndGone() throws Exception {
        final Forked first = bridge(IPC);
        try (Publication publication = aeron.addExclusivePublication(IPC, streamId)) {
            offer(publication, "tea");
        }
        Polling.until(() -> Files.readAllBytes(journal.resolve(SessionFile.NAME))[4] == SessionMark.ENDED);
        assertFalse(terminate(first).err().contains("gap"), first.err());
        try (Subscription other = aeron.addSubscription(IPC, streamId)) {
            try (Publication publication = aeron.addExclusivePublication(IPC, streamId)) {
                offer(publication, "milk");
                Polling.until(() -> other.poll((_, _, _, _) -> {}, 1) == 1);
            }
            Polling.until(other::hasNoImages);
        }
        assertEquals(
                "0 bytes in 0 messages written, the next has number 1\n",
                terminate(bridge(IPC)).out());
        assertEquals(0, append(journal, "rice").exitCode());
        final JournalCommands copy = new JournalCommands(folder.resolve("copy"));
        replicate(journal, copy.directory());

        final String note = "possible gap before message 1: the bridge was away";
        for (final String options : List.of("--lines", "--framed", "--json", "--from 1", "--consumer app")) {
            final CommandRun run = copy.run("read " + options, "");
            assertEquals(0, run.exitCode(), run::toString);
            assertContains(note, run.err());
            assertFalse(run.out().contains("gap"), run::toString);
        }
        assertEquals("tea\nrice\n", copy.out("read"));
        final Subscription subscriber = aeron.addSubscription(IPC, streamId);
        final Forked reader = processes.start(words("read", "--to-aeron " + IPC));
        reader.waitFor(() ->
                subscriber.poll((_, _, _, _) -> {}, 1) >= 0 && reader.err().contains(note));
        assertContains(note, copy.out("status"));
        assertEquals(1, copy.status().get("gap_note_count"));
        assertContains("\"gap_notes\":[{\"next\":1,", copy.out("status --json"));
        assertEquals(1, StatusJson.sum(copy.status(), Metric.LINK_GAP_NOTES));
    }

    @Test
    @Tag("slow")
    void shouldNotCountTheMessagesOfAJavaWriterAfterAKill() throws Exception {
        final Publication publication = aeron.addExclusivePublication(IPC, streamId);
        final Forked first = bridge(IPC);
        offer(publication, "tea");
        first.waitFor(() -> count(journal) == 1);
        terminate(first);
        editFirstMark(mark -> mark.putLong(72, Long.MAX_VALUE)); // as a kill at the start of a batch leaves it
        try (LinkMessageWriter writer = LinkMessageWriter.open(journal, new Acknowledgement.Durable(), Retention.ALL)) {
            assertTrue(writer.offer(bytes("rice"), 0, 4) > 0);
        }
        final Forked second = bridge(IPC);
        offer(publication, "milk");
        offer(publication, "salt");
        second.waitFor(() -> read(journal).contains("salt"));
        assertEquals(List.of("tea", "rice", "milk", "salt"), read(journal));
        terminate(second);

        // A writer of an earlier release leaves the batch open, here around "salt".
        editFirstMark(mark -> mark.putLong(64, 3).putLong(72, Long.MAX_VALUE));
        terminate(bridge(IPC));
        assertContains("It skips 1 message", new JournalCommands(journal).out("status"));
    }

    @Test
    void shouldEndWithoutAnErrorIfAFullDiskRefusesOnlyANote() throws Exception {
        assumeTrue(SmallDisk.mount(folder, "size=8m"), "skipped: this user cannot mount a small disk");
        try {
            terminate(bridge(IPC));
            assertThrows(IOException.class, () -> Files.write(folder.resolve("filler"), new byte[8 << 20]));
            final CommandRun run = terminate(bridge(IPC));
            assertEquals("0 bytes in 0 messages written, the next has number 0\n", run.out(), run::toString);
            assertContains("the disk has refused the note of a gap", run.err());
        } finally {
            SmallDisk.unmount(folder);
        }
    }

    @Test
    void shouldRepairATornFileOfSessionsAndRefuseALaterVersion() throws Exception {
        terminate(bridge(IPC));
        final Path file = journal.resolve(SessionFile.NAME);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 200));
        assertTrue(append(journal, "tea").err().contains("was damaged"));
        assertEquals("", append(journal, "milk").err());

        final byte[] later = editFirstMark(mark -> mark.put(3, (byte) 2));
        final CommandRun run = append(journal, "rice");
        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("has format version 2"), run::toString);
        assertArrayEquals(later, Files.readAllBytes(file));
        assertEquals(List.of("tea", "milk"), read(journal));
    }

    @Test
    @Tag("slow")
    void shouldReportAnUnfinishedMessageAndARevokedSession() throws Exception {
        final Forked bridge = bridge(IPC);
        try (Publication dying = aeron.addPublication(IPC, streamId)) {
            offer(dying, "tea");
            final BufferClaim claim = new BufferClaim();
            assertEquals(128, dying.tryClaim(32, claim));
            claim.flags(FrameDescriptor.BEGIN_FRAG_FLAG).commit();
            assertEquals(192, dying.tryClaim(32, claim));
            // The publication of a killed process stays open for seconds, in which the driver sees the bridge reach the
            // claim.
            final CountersReader counters = aeron.countersReader();
            bridge.waitFor(() -> IntStream.rangeClosed(0, counters.maxCounterId())
                    .anyMatch(id -> counters.getCounterReferenceId(id) == dying.registrationId()
                            && counters.getCounterTypeId(id) == AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID
                            && counters.getCounterValue(id) == 128));
            aeron.addPublication(IPC, -streamId).close();
        }
        awaitError(bridge, "from position 64 to 192, before message 1: the publisher did not finish a message");

        final ExclusivePublication revoked = aeron.addExclusivePublication(IPC, streamId);
        Polling.until(() -> revoked.tryClaim(32, new BufferClaim()) > 0);
        offer(revoked, "milk");
        revoked.revoke();
        awaitError(bridge, "from position 0 to 128, before message 1: the session ended before");
        assertEquals(
                "3 bytes in 1 message written, the next has number 1; 2 gaps reported\n",
                terminate(bridge).out());
    }

    @Test
    void shouldLeaveALongMessageForTheNextBridge() throws Exception {
        final Forked bridge = bridge(IPC + " --max-length 2k");
        final Publication publication = aeron.addPublication(IPC, streamId);
        offer(publication, "tea");
        offer(publication, "x".repeat(2_049));
        assertEquals(1, bridge.outcome().exitCode());
        assertTrue(bridge.err().contains("is longer than 2048 bytes"), bridge.err());
        assertFalse(terminate(bridge(IPC)).out().contains("gap"));
        assertEquals(List.of("tea", "x".repeat(2_049)), read(journal));
    }

    @Test
    @Tag("slow")
    void shouldHoldThePublisherOnAFullDiskAndContinueInsideTheBatchAfterAKill() throws Exception {
        assumeTrue(SmallDisk.mount(folder, "size=8m"), "skipped: this user cannot mount a small disk");
        try {
            final Path filler = Files.write(folder.resolve("filler"), new byte[7 << 20]);
            final Publication publication = aeron.addPublication("aeron:ipc?term-length=4m", streamId);
            final Subscription early = aeron.addSubscription(IPC, streamId);
            int count = 0;
            while (publication.position() < 2 << 20) {
                offer(publication, PlainAeron.message(count++));
            }
            early.close();
            final Forked bridge = bridge(IPC);
            awaitError(bridge, "the disk is full");
            assertEquals(Publication.BACK_PRESSURED, publication.offer(bytes("tea")));
            kill(bridge);
            assertTrue(count(journal) > 0);
            Files.delete(filler);
            final List<String> expected = new ArrayList<>(messages(0, count));
            CommandRun.withInput(bytes("pipe").byteArray(), "link", "write", journal.toString(), "--lines");
            expected.add((int) count(journal) - 1, "pipe");
            final Forked next = bridge(IPC);
            next.waitFor(() -> count(journal) >= expected.size());
            assertFalse(terminate(next).out().contains("gap"), next.err());
            assertEquals(expected, read(journal));
        } finally {
            SmallDisk.unmount(folder);
        }
    }
}
