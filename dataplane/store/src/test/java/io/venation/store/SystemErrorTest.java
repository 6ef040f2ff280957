package io.venation.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SystemErrorTest {
    private static final Path FULL = Path.of("/dev/full");
    private static final String ENGLISH = "No space left on device";

    @Test
    void shouldRecognizeTranslatedErrors() throws Exception {
        assumeTrue(Files.isWritable(FULL));
        final ProcessBuilder builder = KilledProcessTest.java(SystemErrorTest.class);
        builder.environment().putAll(Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de"));
        final Process child = builder.redirectOutput(ProcessBuilder.Redirect.PIPE)
                .redirectErrorStream(true)
                .start();
        final String output = new String(child.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, child.waitFor(), output);
        assumeFalse(output.contains(ENGLISH), "the C library has no translations");
    }

    @Test
    void shouldIgnoreTheNameOfTheFile() {
        assertFalse(SystemError.isDiskFull(new FileSystemException(ENGLISH)));
        assertTrue(SystemError.isDiskFull(new FileSystemException("file", null, ENGLISH)));
    }

    /** Causes two errors, and prints the text of the first. */
    public static void main(final String[] arguments) throws IOException {
        final IOException full = assertThrows(IOException.class, () -> Files.write(FULL, new byte[1]));
        System.out.println(full.getMessage());
        assertTrue(SystemError.isDiskFull(full));
        final Pipe pipe = Pipe.open();
        pipe.source().close();
        final Pipe.SinkChannel sink = pipe.sink();
        final ByteBuffer bytes = ByteBuffer.allocate(1);
        final IOException broken = assertThrows(IOException.class, () -> sink.write(bytes));
        assertTrue(SystemError.BROKEN_PIPE.isCauseOf(broken));
        assertFalse(SystemError.isDiskFull(broken));
    }
}
