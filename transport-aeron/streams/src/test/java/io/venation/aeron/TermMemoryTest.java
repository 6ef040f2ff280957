package io.venation.aeron;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.aeron.ExclusivePublication;
import io.venation.transfer.Turns;
import java.io.File;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TermMemoryTest {
    private static final int BLOCK_LENGTH = 512;

    private static long allocatedBytes(final File file) throws Exception {
        final Process stat = new ProcessBuilder("stat", "-c", "%b", file.toString()).start();
        return BLOCK_LENGTH * Long.parseLong(new String(stat.getInputStream().readAllBytes(), US_ASCII).strip());
    }

    /** If the memory were full at the first use of a page, the process would crash. */
    @Test
    void shouldAllocateTheTermsOfASparseStream() throws Exception {
        try (EmbeddedDriver driver = EmbeddedDriver.launch()) {
            final String directory = driver.aeron().context().aeronDirectoryName();
            try (ExclusivePublication publication = driver.aeron()
                            .addExclusivePublication("aeron:udp?endpoint=127.0.0.1:9|term-length=4m|sparse=true", 1);
                    ExclusivePublication other = driver.aeron()
                            .addExclusivePublication("aeron:udp?endpoint=127.0.0.1:9|term-length=4m|sparse=true", 2)) {
                for (final ExclusivePublication stream : List.of(publication, other)) {
                    final File terms = new File(directory, "publications/" + stream.registrationId() + ".logbuffer");
                    Turns.until(() -> isAllocated(terms));
                }
            }
        }
    }

    private static boolean isAllocated(final File terms) {
        try {
            return allocatedBytes(terms) >= terms.length();
        } catch (final Exception e) {
            throw new AssertionError(e);
        }
    }
}
