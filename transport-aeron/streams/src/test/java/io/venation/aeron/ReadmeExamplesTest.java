package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.venation.transfer.Turns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the examples in the README are the ones in {@link PlaneExamples}, and that they work. */
final class ReadmeExamplesTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));

    @TempDir
    private Path folder;

    @Test
    void shouldShowTheExamplesThatCompile() throws Exception {
        final String source = Files.readString(Path.of("src/test/java/io/venation/aeron/PlaneExamples.java"));
        final List<String> compiled = blocks(source, "// begin [a-z]+\n(.*?) *// end ");
        final List<String> shown = blocks(
                Files.readString(ROOT.resolve("docs/guides/aeron-applications.md"))
                        + Files.readString(ROOT.resolve("docs/guides/frames.md")),
                "```java\n(.*?)```");
        assertEquals(8, compiled.size());
        assertEquals(compiled, shown);
    }

    private static List<String> blocks(final String text, final String pattern) {
        final List<String> blocks = new ArrayList<>();
        final Matcher block = Pattern.compile(pattern, Pattern.DOTALL).matcher(text);
        while (block.find()) {
            blocks.add(block.group(1).stripTrailing().stripIndent().strip());
        }
        return blocks.stream().sorted().toList();
    }

    @Test
    void shouldAddUpWhatTheProducerSends() throws Exception {
        final long sum = PlaneExamples.producerAndConsumer(1_000);
        assertTrue(sum >= 999 * 1_000 / 2, () -> "sum=" + sum);
    }

    @Test
    void shouldAddUpWhatWorkersSealAndVerify() throws Exception {
        assertEquals(999 * 1_000 / 2, PlaneExamples.manyWorkers(1_000));
    }

    @Test
    void shouldCopyAFileThroughTheTerms() throws Exception {
        final byte[] content = new byte[5_000_001];
        new Random(5).nextBytes(content);
        final Path source = Files.write(folder.resolve("source"), content);
        assertEquals(-1, Files.mismatch(source, PlaneExamples.copied(source, folder.resolve("target"))));
    }

    @Test
    void shouldReceiveInTheDutyCycleOfAnApplication() throws Exception {
        try (LatticePlane application = LatticePlane.launch()) {
            final MessagePublication publication = application.addMessagePublication("aeron:ipc", 10);
            final List<Integer> lengths = new ArrayList<>();
            final boolean[] isSent = {false};
            PlaneExamples.inDutyCycle(application.aeron(), (_, _, length, _) -> lengths.add(length), () -> {
                isSent[0] = isSent[0] || publication.offer(new UnsafeBuffer(new byte[5]), 0, 5) > 0;
                return lengths.isEmpty();
            });
            assertEquals(List.of(5), lengths);
        }
    }

    @Test
    void shouldConnectToAnExternalDriver() throws Exception {
        final String directory = folder.resolve("driver").toString();
        final Recorder recorder = new Recorder();
        try (MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(directory)
                .threadingMode(ThreadingMode.SHARED)
                .dirDeleteOnShutdown(true))) {
            PlaneExamples.externalDriver(driver.aeronDirectoryName(), (publication, images) -> {
                assertTrue(publication.channel().contains("mtu=62400"), publication::channel);
                Turns.until(() -> publication.isConnected() && images.isConnected());
                final FrameClaim claim = new FrameClaim();
                assertTrue(publication.tryClaim(claim) >= 0);
                claim.frame().buffer().putLong(0, 4);
                assertTrue(claim.commit() > 0);
                Turns.until(() -> images.poll(recorder.each, 1) == 1);
                assertEquals(1, images.counters().framesVerified());
            });
            assertEquals(List.of("frame 4"), recorder.take());
        }
    }
}
