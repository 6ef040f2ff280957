package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.Halves;
import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Provides journals, sources and sinks to tests, which drive them on their own thread. All tests of a class share a driver. */
@Timeout(60)
@SmallProfile
abstract class LinkSites {
    static final int SEGMENT_FRAMES = 16;

    static EmbeddedDriver driver;

    @TempDir(factory = MemoryFolder.class)
    Path folder;

    final FrameKernels kernels = Kernels.select();
    final List<String> sourceLog = new ArrayList<>();
    final List<String> sinkLog = new ArrayList<>();

    /** Of the sources and sinks that the test starts next. */
    boolean deduplicates;

    int port;
    private long aheadNs;

    @BeforeAll
    static void launch() throws IOException {
        driver = EmbeddedDriver.launch();
    }

    @AfterAll
    static void close() {
        driver.close();
    }

    SessionContext context() {
        return context(driver, null);
    }

    SessionContext context(final EmbeddedDriver own, final NodeConnections nodes) {
        return new SessionContext(
                own.aeron(), kernels, () -> System.nanoTime() + aheadNs, new SecureRandom(), nodes, false);
    }

    /** Makes the work due that sources and sinks do once a second. */
    void skipSecond() {
        aheadNs += LinkProtocol.BEAT_NS;
    }

    /** Appends one frame for each text. A new directory becomes a journal with short segments. */
    void write(final String directory, final List<String> texts) throws IOException {
        final Path path = folder.resolve(directory);
        if (!Files.exists(path)) {
            LinkTest.create(path, SEGMENT_FRAMES, kernels);
        }
        try (LinkWriter writer = LinkWriter.open(path, kernels, new Acknowledgement.Durable(), Retention.ALL)) {
            for (final String text : texts) {
                assertTrue(writer.offer(new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII)), 0, text.length())
                        >= 0);
            }
        }
    }

    void writeMessage(final String directory, final int length) throws IOException {
        try (LinkMessageWriter writer =
                LinkMessageWriter.open(folder.resolve(directory), new Acknowledgement.Durable(), Retention.ALL)) {
            assertTrue(writer.offer(new UnsafeBuffer(new byte[length]), 0, length) >= 0);
        }
    }

    static List<String> texts(final String prefix, final int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    List<String> read(final String directory) throws IOException {
        final List<String> texts = new ArrayList<>();
        try (JournalControl control = JournalControl.open(folder.resolve(directory));
                LinkReader reader =
                        new LinkReader(folder.resolve(directory), control.first(), kernels).readUnacknowledged()) {
            int count;
            do {
                count = reader.poll(
                        (_, buffer, offset, length) -> texts.add(buffer.getStringWithoutLengthAscii(offset, length)));
            } while (count > 0);
            assertEquals(0, count);
        }
        return texts;
    }

    /** Returns whether a sink has reported all frames of these journals as durable. */
    boolean areCopied(final String... directories) {
        for (final String directory : directories) {
            try (JournalControl control = JournalControl.open(folder.resolve(directory))) {
                if (control.peers().stream()
                        .noneMatch(peer -> peer.name().equals("sink")
                                && peer.isStreaming()
                                && peer.durable() == control.durable())) {
                    return false;
                }
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return true;
    }

    /** Starts a source at a new port, which the next sinks use. */
    LinkAgent source(final String... directories) throws IOException {
        return source(context(), directories);
    }

    LinkAgent source(final SessionContext context, final String... directories) throws IOException {
        port = FreePort.find();
        return Halves.source(
                context,
                SessionEndpoint.at("127.0.0.1", port),
                Stream.of(directories)
                        .map(directory -> new Halves.Served(
                                folder.resolve(directory), Retention.ALL, 1_440, _ -> null, sourceLog::add))
                        .toList());
    }

    Halves.Copy copy(final String stream, final String directory) {
        return new Halves.Copy(
                stream,
                false,
                new Halves.Copied(folder.resolve(directory), "sink", false, deduplicates, Retention.ALL, sinkLog::add));
    }

    LinkAgent sink(final Halves.Copy... copies) throws IOException {
        return sink(context(), copies);
    }

    LinkAgent sink(final SessionContext context, final Halves.Copy... copies) throws IOException {
        final SessionEndpoint endpoint = SessionEndpoint.to("127.0.0.1", port, 0);
        return Halves.sink(context, () -> endpoint, List.of(copies));
    }

    /** Checks that a sink ends, and why. */
    void assertRefused(final String reason, final LinkAgent source, final Halves.Copy copy) throws IOException {
        try (LinkAgent sink = sink(copy)) {
            final String message = assertThrows(
                            AgentTerminationException.class, () -> Turns.until(() -> false, source, sink))
                    .getMessage();
            assertTrue(message.contains(reason), message);
        }
    }

    /** Counts the events of sinks that contain a text. */
    long logged(final String text) {
        return sinkLog.stream().filter(line -> line.contains(text)).count();
    }
}
