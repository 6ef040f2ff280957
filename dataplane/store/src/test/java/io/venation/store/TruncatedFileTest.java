package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another process truncates files of a store during verified reads. */
class TruncatedFileTest {
    @TempDir
    private Path folder;

    @Test
    void shouldSurviveATruncatedFile() throws Exception {
        final Process child = KilledProcessTest.java(TruncatedFileChild.class, folder.toString())
                .start();
        assertEquals(0, child.waitFor(), "a read in native code killed the process, or an error was not reported");
    }
}
