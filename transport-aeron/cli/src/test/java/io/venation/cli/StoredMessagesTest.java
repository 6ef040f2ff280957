package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.venation.aeron.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/**
 * Opens and continues the journals of messages that a release has written. Only commands touch them.
 *
 * <p>Site a wrote five messages, of which site b got four. Then b took the stream over, and a returned with a rewind. A segment has four
 * frames, and message 2 spans two segments. Message n has the position 10 (n + 1).
 *
 * <pre>
 * journal           messages                              consumers
 * b/orders          tea, empty, long, milk, rice, salt    audit at 4
 * a/orders          the same, as a copy                   billing at 2, ahead at 5 of the tail
 * a/orders/tail-1   lost
 * diverged/orders   a/orders before the rewind            billing at 2, ahead at 5
 * bridged           tea, milk, from an open Aeron session
 * </pre>
 */
@ParameterizedClass
@ValueSource(strings = {"messages-a1c51b39", "messages-c0dc29a5", "messages-5fcc8497"})
@Timeout(300)
final class StoredMessagesTest {
    private static final String LONG =
            IntStream.range(0, 8_000).mapToObj(Integer::toString).collect(Collectors.joining(","));
    private static final String COMMON = "tea\n\n" + LONG + "\nmilk\n";
    private static final String ALL = COMMON + "rice\nsalt\n";

    @Parameter
    private String archive;

    @TempDir
    private Path path;

    private final List<RunningCommand> running = new ArrayList<>();
    private final String address = FreePort.findAddress();
    private CommandFolder folder;

    @BeforeEach
    void unpack() throws Exception {
        folder = CommandFolder.unpack(archive, path);
    }

    @AfterEach
    void stop() {
        CloseHelper.closeAll(running.reversed());
        running.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/orders", "a/orders/tail-1", "b/orders", "diverged/orders"})
    void shouldReadAllMessagesAndTheStatus(final String journal) throws IOException {
        final String name = journal.replace('/', '-');
        folder.assertPrints(name + ".read.json", "link read ./" + journal);

        final Map<String, Object> recorded = recorded(name + ".status.json");
        final Map<String, Object> status = JSON.std.mapFrom(folder.output("link status --json ./" + journal));
        for (final String field :
                List.of("stream", "content", "first", "first_message", "next_message", "chain_head", "gaps")) {
            assertEquals(recorded.get(field), status.get(field), field);
        }
        assertEquals(rows(recorded, "sites", "name", "durable"), rows(status, "sites", "name", "durable"));
        assertEquals(
                rows(recorded, "consumers", "name", "next", "lag"), rows(status, "consumers", "name", "next", "lag"));
    }

    @ParameterizedTest
    @CsvSource({"short, b/orders", "long, b/orders", "last, a/orders", "lost, a/orders/tail-1", "lost, diverged/orders"
    })
    void shouldCheckTheProofAndMakeItFromTheSignedHeads(final String name, final String journal) throws IOException {
        folder.assertPrints(name + ".proof.json", "inspect ./" + name + ".proof");
        final Map<String, Object> recorded = recorded(name + ".proof.json");

        final Map<String, Object> proven = prove(journal, recorded.get("number"));

        for (final String field : List.of("stream", "number", "time_ms", "data")) {
            assertEquals(recorded.get(field), proven.get(field), field);
        }
        assertEquals(rows(recorded, "nodes", "id"), rows(proven, "nodes", "id"));
    }

    @Test
    void shouldContinueTheWriterTheLinkAndTheConsumers() throws Exception {
        assertEquals("60\n", folder.output("link write ./b/orders --last-position"));
        link("b", "a", "./a/orders");

        write("./b/orders --acknowledge replicated=1", "60 salt\n70 oil\n80 " + LONG + "\n");

        final String added = "oil\n" + LONG + "\n";
        assertEquals(ALL + added, folder.output("link read ./a/orders"));
        assertEquals("rice\nsalt\n" + added, folder.output("link read ./b/orders --consumer audit"));
        assertEquals(LONG + "\nmilk\nrice\nsalt\n" + added, folder.output("link read ./a/orders --consumer billing"));
        assertEquals("", folder.output("link read ./a/orders --consumer billing"));
        running.getLast()
                .waitFor(() -> folder.run("link prove --disclose ./a/orders 7").exitCode() == 0
                        && rows(prove("a/orders", 7), "nodes", "id").size() == 2);
    }

    @Test
    void shouldCopyTheJournalToANewSite() throws Exception {
        link("b", "a", "./new");

        folder.await("link read ./new", ALL::equals);

        folder.assertPrints("b-orders.read.json", "link read ./new");
    }

    @Test
    void shouldStopTheConsumerThatHasPassedTheFork() {
        assertStopsAtTheFork("./a/orders");

        folder.output("link consumer ./a/orders ahead --to 4");

        assertEquals("rice\nsalt\n", folder.output("link read ./a/orders --consumer ahead"));
    }

    @Test
    void shouldRewindToTheRecordedTakeOver() throws Exception {
        link("b", "a", "./diverged/orders --rewind");

        folder.await("link read ./diverged/orders", ALL::equals);

        assertEquals("lost\n", folder.output("link read ./diverged/orders/tail-1"));
        assertStopsAtTheFork("./diverged/orders");
    }

    @Test
    void shouldFailBackToTheRewoundSite() throws Exception {
        final CommandRun refused = CommandRun.withInput(
                "70 early\n".getBytes(UTF_8), folder.words("link write ./a/orders --lines --positions"));
        assertEquals(1, refused.exitCode(), refused::toString);
        write("./b/orders --acknowledge durable", "70 lost again\n");

        try (StoredSites sites = new StoredSites(folder)) {
            sites.run("a", "./a/orders");
            folder.output("link promote ./a/orders --force");
        }
        write("./a/orders --acknowledge durable", "70 oil\n");
        link("a", "b", "./b/orders --rewind");

        folder.await("link read ./b/orders", (ALL + "oil\n")::equals);
        assertEquals("lost again\n", folder.output("link read ./b/orders/tail-1"));
        assertEquals("lost\n", folder.output("link read ./a/orders/tail-1"));
        assertEquals("rice\nsalt\noil\n", folder.output("link read ./b/orders --consumer audit"));
    }

    /** The session has ended with its driver. Only the file of sessions has its id and its position. */
    @Test
    void shouldReportTheSessionOfTheBridgeAndContinue() throws Exception {
        final String directory = path.resolve("driver").toString();
        try (MediaDriver _ = MediaDriver.launch(
                        new MediaDriver.Context().aeronDirectoryName(directory).threadingMode(ThreadingMode.SHARED));
                Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(directory));
                Forked bridge = Forked.start(
                        List.of(),
                        Map.of(),
                        folder.words(
                                "link write ./bridged --json --from-aeron aeron:ipc --stream-id 10 --aeron-dir ./driver"))) {
            bridge.waitFor(() -> bridge.out().endsWith("\n"));
            final Publication publication = aeron.addPublication("aeron:ipc?term-length=64k", 10);
            bridge.waitFor(() -> publication.offer(new UnsafeBuffer("rice".getBytes(UTF_8))) > 0);
            folder.await("link read ./bridged", "tea\nmilk\nrice\n"::equals);
            bridge.process().destroy();

            final List<String> lines = bridge.outcome().out().lines().toList();
            final Map<String, Object> session = recorded("bridged.json");
            assertEquals(
                    List.of(session.get("session"), session.get("from"), -1, 2),
                    values(JSON.std.mapFrom(lines.getFirst()), "session", "from", "to", "next"));
            assertEquals(List.of(1, 3, 1), values(JSON.std.mapFrom(lines.getLast()), "messages", "next", "gaps"));
        }
    }

    private void assertStopsAtTheFork(final String journal) {
        final CommandRun run = folder.run("link read " + journal + " --consumer ahead");
        assertEquals(1, run.exitCode(), run::toString);
        assertEquals("", run.out());
        assertTrue(run.err().contains("tail-1"), run::toString);
    }

    /** Serves the journal of one site, and copies it with the keys of another. */
    private void link(final String source, final String sink, final String target) throws Exception {
        running.add(Threaded.start(folder.words(
                "link source ./" + source + "/orders --page 0 --keys ./" + source + "/keys --listen " + address)));
        running.add(Threaded.start(
                folder.words("link sink " + address + " " + target + " --page 0 --keys ./" + sink + "/keys")));
    }

    private void write(final String arguments, final String input) {
        CommandFolder.outputOf(CommandRun.withInput(
                input.getBytes(UTF_8), folder.words("link write --lines --positions " + arguments)));
    }

    /** Makes a proof, and returns the result of its check. */
    private Map<String, Object> prove(final String journal, final Object number) throws IOException {
        final CommandRun run = folder.run("link prove --disclose ./" + journal + " " + number);
        assertEquals(0, run.exitCode(), run::err);
        Files.write(path.resolve("new.proof"), run.outBytes());
        return JSON.std.mapFrom(folder.output("inspect ./new.proof --json"));
    }

    private Map<String, Object> recorded(final String name) throws IOException {
        return JSON.std.mapFrom(Files.readString(path.resolve(name)));
    }

    private static List<Object> values(final Map<?, ?> object, final String... fields) {
        return Stream.of(fields).<Object>map(object::get).toList();
    }

    /** Returns some fields of each object in an array, sorted. */
    private static List<String> rows(final Map<String, Object> object, final String array, final String... fields) {
        return ((List<?>) object.get(array))
                .stream()
                        .map(row -> values((Map<?, ?>) row, fields).toString())
                        .sorted()
                        .toList();
    }
}
