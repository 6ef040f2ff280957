package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.venation.Halves;
import io.venation.journal.internal.FrameLocation;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Worker;
import io.venation.link.internal.aeron.AgentTurns;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.aeron.SessionDialer;
import io.venation.link.internal.aeron.Threads;
import io.venation.link.internal.sink.Sink;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs sinks whose workers verify and append. */
class SinkWorkersTest extends LinkSites {
    private final Set<String> usedWorkers = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
    /** Workers that are created with this start of their name wait for {@link #diskAnswers}. */
    private String hangingName = "none";

    private final class Watched implements Worker {
        private final String name;
        private final Worker worker;
        private final boolean hangs;

        Watched(final String name, final Worker worker) {
            this.name = name;
            this.worker = worker;
            hangs = name.startsWith(hangingName);
        }

        @Override
        public void execute(final Runnable task) {
            usedWorkers.add(name);
            worker.execute(hangs ? () -> afterAnswer(task) : task);
        }

        private void afterAnswer(final Runnable task) {
            diskAnswers.join();
            task.run();
        }

        @Override
        public long oldestTask() {
            return worker.oldestTask();
        }

        @Override
        public void finish() {
            worker.finish();
        }

        @Override
        public void close() {
            diskAnswers.complete(null);
            worker.close();
        }
    }

    private Sink sink(final int handOverCount, final Halves.Copy... copies) throws IOException {
        final SessionContext context = context();
        final Environment real = Threads.environment(context, new AgentTurns(context.aeron()), List::of);
        final SessionEndpoint endpoint = SessionEndpoint.to("127.0.0.1", port, 0);
        return new Sink(
                new Environment(
                        real.kernels(),
                        real.clock(),
                        real.epochClock(),
                        name -> new Watched(name, real.workers().apply(name)),
                        real.turns(),
                        null,
                        real.trust(),
                        null,
                        real.refusedDatagrams(),
                        handOverCount,
                        real.processId()),
                new SessionDialer(context, LinkProtocol.PROTOCOL, () -> endpoint),
                Stream.of(copies).map(Halves.Copy::flatten).toList());
    }

    private long usedCount(final String prefix) {
        return usedWorkers.stream().filter(name -> name.startsWith(prefix)).count();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, Environment.NEVER})
    void shouldGiveEachStreamItsWorkersOnlyWithSpareCores(final int handOverCount) throws Exception {
        write("a", texts("a".repeat(9_000), 403));
        write("b", texts("b", 403));
        try (LinkAgent source = source("a", "b");
                Sink sink = sink(handOverCount, copy("a", "a2"), copy("b", "b2"))) {
            final Agent turn = Turns.of(sink::doWork);
            Turns.until(() -> areCopied("a", "b"), source, turn);
            write("a", List.of("lone"));
            Turns.until(() -> areCopied("a"), source, turn);
        }
        assertEquals(read("a"), read("a2"));
        assertEquals(read("b"), read("b2"));
        assertEquals(2, sinkLog.size(), sinkLog::toString);
        final int expected = handOverCount == Environment.NEVER ? 0 : 2;
        assertEquals(expected, usedCount("venation-check"));
        assertEquals(expected, usedCount("venation-write"));
    }

    @Test
    void shouldAppendNothingAfterAFrameThatAWorkerRejects() throws Exception {
        write("a", texts("a", 200));
        write("b", texts("b", 200));
        final FrameLocation frame = FrameLocation.of(folder.resolve("a"), 21);
        final byte[] bytes = Files.readAllBytes(frame.file());
        bytes[(int) frame.payloadOffset()] ^= 1;
        Files.write(frame.file(), bytes);
        try (LinkAgent source = source("a", "b");
                Sink sink = sink(1, copy("a", "a2"), copy("b", "b2"))) {
            Turns.until(
                    () -> logged("a: frame 21 does not verify") > 0 && areCopied("b"), source, Turns.of(sink::doWork));
        }
        assertEquals(texts("a", 21), read("a2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"venation-write", "venation-link-force"})
    void shouldContinueBesideADiskThatHangs(final String worker, @TempDir final Path other) throws Exception {
        assumeFalse(Files.getFileStore(other).equals(Files.getFileStore(folder)), "skipped: needs two file systems");
        final String slowCopy = other.resolve("a").toString();
        write("b", List.of("first"));
        try (LinkAgent source = source("a", "b")) {
            try (LinkAgent sink = sink(copy("b", "b2"))) {
                Turns.until(() -> areCopied("b"), source, sink);
            }
            try (Sink sink = sink(Environment.NEVER, copy("a", slowCopy), copy("b", "b2"))) {
                hangingName = worker; // the first disk has its workers
                final Agent turn = Turns.of(sink::doWork);
                Turns.until(() -> logged("connected to") == 3, source, turn);
                write("a", texts("a".repeat(12_000), 600));
                Turns.until(() -> logged(slowCopy + ": the disk does not respond") > 0, source, turn);
                write("b", texts("b", 100));
                Turns.until(() -> areCopied("b"), source, turn);
                assertEquals(0, Halves.control(source).peer("sink").durable());

                diskAnswers.complete(null);
                Turns.until(() -> areCopied("a"), source, turn);
            }
        }
        assertEquals(read("a"), read(slowCopy));
        assertEquals(read("b"), read("b2"));
        assertTrue(
                sinkLog.stream().filter(line -> line.startsWith("b: ")).allMatch(line -> line.contains("connected")));
    }
}
