package io.venation.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.file.internal.OpenDirectory;
import io.venation.file.internal.source.FileTreeWalk;
import io.venation.file.internal.source.LiveFile;
import io.venation.file.internal.target.TemporaryFiles;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.store.MemoryFrameStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes a source between the steps of its walk and of its reader. */
@Timeout(60)
final class LiveSourceTest {
    @TempDir
    private Path source;

    private final OmittedEntries omitted = new OmittedEntries();
    private FileTreeWalk walk;
    private LiveFile file;

    @AfterEach
    void close() {
        file.close();
        walk.close();
    }

    private void shell(final String script) throws Exception {
        assertEquals(
                0,
                new ProcessBuilder("sh", "-ec", script)
                        .directory(source.toFile())
                        .start()
                        .waitFor(),
                script);
    }

    /** Lists the source. */
    private void start(final Path root, final SourceOptions options) throws IOException {
        walk = new FileTreeWalk(root, options, omitted);
        file = new LiveFile(walk);
        assertTrue(walk.next());
    }

    /** Moves to the second attempt at a file, which takes a checksum however slowly this test runs. */
    private void startAtActiveLog() throws Exception {
        shell("printf abcd >log");
        start(source, SourceOptions.LIVE);
        assertTrue(walk.next());
        assertEquals("discarded", read(": >log"));
        shell("printf abcd >log");
        assertTrue(walk.next());
    }

    private static boolean isOk(final Supplier<LiveFile.Status> step) {
        return Stream.generate(step)
                        .filter(status -> status != LiveFile.Status.PENDING)
                        .findFirst()
                        .orElseThrow()
                == LiveFile.Status.OK;
    }

    /** Reads the current file, and runs a script after two bytes. */
    private String read(final String script) throws Exception {
        if (!isOk(file::begin)) {
            return "discarded";
        }
        final ByteBuffer bytes = ByteBuffer.allocate(100);
        file.read(bytes.limit(2));
        shell(script);
        while (file.read(bytes.limit(100)) >= 0) {
            // until the end
        }
        return isOk(file::end) ? UTF_8.decode(bytes.flip()).toString() : "discarded";
    }

    private List<String> rest() throws IOException {
        final List<String> paths = new ArrayList<>();
        while (walk.next()) {
            if (walk.kind() != FileTreeWalk.Kind.DIRECTORY_END) {
                paths.add(new String(walk.relative(), UTF_8));
            }
        }
        return paths;
    }

    /** The checksum of a new file of 1 TiB takes minutes. */
    @Test
    void shouldLetTheCallerCancelAnImportDuringItsFirstChecksum() throws Exception {
        startAtActiveLog();
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
            final List<Long> reports = new ArrayList<>();
            final FileTreeImporter importer = new FileTreeImporter(store, reports::add);
            shell("truncate -s 1T log");
            importer.begin(source.resolve("log"), SourceOptions.LIVE, omitted);
            for (int step = 1; step <= 5; step++) {
                assertTrue(importer.step());
                assertEquals(step, reports.size());
            }
            importer.abandon();
        }
    }

    @Test
    void shouldCopyAGrowingFileWithItsFirstLength() throws Exception {
        startAtActiveLog();
        assertEquals("abcd", read("printf efg >>log"));
        assertEquals(4, file.state().size());
        assertFalse(file.isSettled());
        assertEquals(List.of(), rest());
        assertTrue(omitted.isComplete());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "printf Xbcdefg 1<>log",
                "printf abcXefg 1<>log",
                "printf ABCDEFG >log",
                "printf abc >log",
                "touch -r log time; printf X 1<>log; touch -r time log",
                "printf new >new; mv new log",
                "chmod 700 log"
            })
    void shouldReadAFileAgainAfterAnyOtherChange(final String change) throws Exception {
        startAtActiveLog();
        assertEquals("discarded", read(change));
        assertTrue(walk.next());
        assertEquals(Files.readString(source.resolve("log")), read(":"));
        assertTrue(omitted.isComplete());
    }

    @Test
    void shouldReportAFileThatKeepsChangingAndOneThatVanishes() throws Exception {
        shell("printf abcd >log; touch \"$(printf 'v\\377')\" z");
        start(source, SourceOptions.LIVE);
        for (int i = 0; i < 4; i++) {
            assertTrue(walk.next());
            assertEquals("discarded", read("rm -f v*; printf " + i + " 1<>log"));
        }
        assertEquals(List.of("z"), rest());
        assertEquals(
                List.of(
                        new OmittedEntries.Entry("log", "changed while it was read"),
                        new OmittedEntries.Entry("v\\xff", "No such file or directory")),
                omitted.failed());
    }

    @ParameterizedTest
    @CsvSource({"mkfifo log, '', 1", "mkdir -p log/a, log log/a, 0", "ln -s . log, log, 0"})
    void shouldVisitAFileAgainThatChangesItsKind(final String change, final String paths, final long failedCount)
            throws Exception {
        startAtActiveLog();
        shell("rm log; " + change);
        assertEquals("discarded", read(":"));
        assertEquals(paths, String.join(" ", rest()));
        assertEquals(failedCount, omitted.failedCount());
    }

    @Test
    void shouldFailAtGrowthIfStrict() throws Exception {
        shell("printf abcd >log");
        start(source.resolve("log"), SourceOptions.STRICT);
        assertThrows(FileTreeException.class, () -> read("printf e >>log"));
    }

    @Test
    void shouldOmitOnlyItsOwnTemporaryFilesSilently() throws Exception {
        shell("mkfifo fifo; touch .venation-notes z");
        try (OpenDirectory directory = OpenDirectory.at(source);
                TemporaryFiles temporary = new TemporaryFiles(directory, null)) {
            Files.createFile(source.resolve(temporary.next()));
            start(source, SourceOptions.LIVE);
            assertEquals(List.of("z"), rest());
        }
        assertEquals(
                List.of(".venation-notes"),
                omitted.failed().stream().map(OmittedEntries.Entry::path).toList());
        assertEquals(List.of(new OmittedEntries.Entry("fifo", "is a FIFO, socket or device")), omitted.skipped());
    }

    @Test
    void shouldBoundTheListOfManyFailures() throws Exception {
        shell("seq 1500 | xargs touch");
        start(source, SourceOptions.LIVE);
        shell("seq 1500 | xargs rm");
        assertEquals(List.of(), rest());
        assertEquals(1_500, omitted.failedCount());
        assertEquals(OmittedEntries.LIST_LIMIT, omitted.failed().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1960-01-02T03:04:05.123456789Z", "2300-01-02T03:04:05.123456789Z"})
    void shouldReadTheTimeThatTheFileSystemHolds(final String time) throws Exception {
        shell("touch -d " + time + " a; date -u -r a +%FT%T.%NZ >held");
        start(source.resolve("a"), SourceOptions.LIVE);
        assertEquals(
                Instant.parse(Files.readString(source.resolve("held")).strip()),
                walk.state().modified());
    }

    @Test
    void shouldLeaveAMountPointEmpty() throws IOException {
        final Excludes others = Excludes.of(List.of("+ /proc".getBytes(UTF_8), "/*".getBytes(UTF_8)));
        start(Path.of("/"), new SourceOptions(others, true, true));
        assertEquals(List.of("proc"), rest());
    }
}
