package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.jr.ob.JSON;

final class BenchCommitTest {
    @TempDir
    private Path directory;

    @Test
    @Tag("nightly")
    void shouldMeasureEachVariantAndLeaveNoFile() throws IOException, InterruptedException {
        final Path disk = Files.createDirectory(directory.resolve("disk"));
        final Path plot = directory.resolve("plot.svg");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x")); // for PostgreSQL's user
        final List<Object> rows = JSON.std.listFrom(BenchRuns.output(
                "bench",
                "commit",
                "--clients=1,2",
                "--rates=100",
                "--rounds=1",
                "--warm-up=0",
                "--millis=50",
                "--json",
                "--dir=" + disk,
                "--plot=" + plot));
        final Map<Object, Long> counts = rows.stream()
                .collect(Collectors.groupingBy(row -> ((Map<?, ?>) row).get("variant"), Collectors.counting()));
        final boolean hasRival = counts.remove("peer:postgresql") != null;
        assertEquals(Map.of("embedded", 9L, "service", 9L, "kafka-client", 9L, "floor", 3L, "fsync", 3L), counts);
        assertEquals(hasRival ? "peer:postgresql" : "floor", ((Map<?, ?>) rows.getFirst()).get("baseline"));
        assertEquals(hasRival ? 8 : 6, Files.readString(plot).split("<polyline", -1).length - 1);
        try (Stream<Path> left = Files.list(disk)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @ParameterizedTest
    @Tag("nightly")
    @CsvSource({
        "--clients=0, must be 1..256",
        "--input=/dev/null, must be a regular file",
        "--input=missing.txt, does not exist",
        "--quick --plot=a.svg, --plot needs --rates",
        "--variants=floor --clients=2, only one client"
    })
    void shouldRefuseOptionsBeforeItStarts(final String options, final String reason)
            throws IOException, InterruptedException {
        final Process process = BenchRuns.command(("bench commit " + options).split(" ", -1))
                .redirectErrorStream(true)
                .start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(2, process.waitFor(), output);
        assertTrue(output.contains(reason), output);
    }
}
