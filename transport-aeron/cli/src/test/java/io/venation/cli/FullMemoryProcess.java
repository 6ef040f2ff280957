package io.venation.cli;

import io.aeron.Publication;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.SetupFlyweight;
import io.venation.aeron.EmbeddedDriver;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Begins a stream while the shared memory is full, frees the memory, and waits until the stream is connected. */
public final class FullMemoryProcess {
    private FullMemoryProcess() {}

    /** The argument is the address of the stream. The process must have a small {@code /dev/shm} of its own. */
    public static void main(final String[] arguments) throws Exception {
        final String channel = "aeron:udp?term-length=64k|endpoint=" + arguments[0];
        try (EmbeddedDriver driver = EmbeddedDriver.launch()) {
            final Publication publication = driver.aeron().addPublication(channel, 1);
            final Path filler = Path.of(driver.aeron().context().aeronDirectoryName(), "filler");
            if (!filler.startsWith("/dev/shm")) {
                throw new IllegalStateException(filler + ": not in shared memory");
            }
            try (OutputStream output = Files.newOutputStream(filler)) {
                while (true) {
                    output.write(new byte[1 << 16]);
                }
            } catch (final IOException e) {
                // the memory is full
            }
            driver.aeron().addSubscription(channel, 1);
            Turns.until(
                    () -> driver.aeron().countersReader().getCounterValue(SystemCounterDescriptor.BYTES_RECEIVED.id())
                            >= 3 * SetupFlyweight.HEADER_LENGTH);
            Files.delete(filler);
            Turns.until(publication::isConnected);
        }
    }
}
