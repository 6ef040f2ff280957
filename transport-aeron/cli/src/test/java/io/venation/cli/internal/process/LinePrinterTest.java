package io.venation.cli.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.cli.CommandRun;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class LinePrinterTest {
    /** Fails at the first text. */
    private static final class FaultyOutput extends ByteArrayOutputStream {
        private String reason;

        FaultyOutput(final String reason) {
            this.reason = reason;
        }

        @Override
        public void write(final byte[] bytes) throws IOException {
            if (reason != null) {
                final String failure = reason;
                reason = null;
                throw new IOException(failure);
            }
            super.write(bytes);
        }
    }

    private static LinePrinter print(final OutputStream errors) {
        final LinePrinter printer = new LinePrinter(CommandRun.console(
                Channels.newChannel(InputStream.nullInputStream()), OutputStream.nullOutputStream(), errors));
        printer.error("one");
        printer.error("two");
        printer.close();
        return printer;
    }

    /** Otherwise a node would end when the disk with its log is full. */
    @Test
    void shouldContinueAfterAFullDisk() {
        final FaultyOutput errors = new FaultyOutput("No space left on device");
        print(errors).requireNoFailure();
        assertEquals(
                "venation: two\nvenation: 1 lines are missing in the output, because nothing has read it, or the disk was full\n",
                errors.toString(StandardCharsets.UTF_8));
    }

    @Test
    void shouldFailWithoutAReader() {
        assertThrows(RuntimeException.class, print(new FaultyOutput("Broken pipe"))::requireNoFailure);
    }
}
