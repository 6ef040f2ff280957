package io.venation.aeron.internal.driver;

import io.venation.aeron.internal.AeronClients;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.tuning.internal.HostFacts;
import io.venation.tuning.internal.HostFacts.SharedMemory;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Creates the directories of media drivers in shared memory. If that is missing or too full, it uses the temporary directory, and
 * warns once. Any thread.
 */
final class DriverDirectories {
    static final DriverDirectories OF_PROCESS =
            new DriverDirectories(SharedMemory.WANTED_BYTES, warning -> AeronClients.LOGGER.warn("{}", warning));

    private final long wantedBytes;
    private final Consumer<String> log;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    DriverDirectories(final long wantedBytes, final Consumer<String> log) {
        this.wantedBytes = wantedBytes;
        this.log = log;
    }

    ProcessDirectory create(final Path memory) throws IOException {
        if (!Files.isWritable(memory)) {
            return fallBack(
                    memory + (Files.exists(memory) ? " is not writable" : " does not exist"),
                    "Mount a writable tmpfs of 1 GiB there");
        }
        final ProcessDirectory directory =
                ProcessDirectory.create(memory); // first, because it frees the space of dead processes
        final FileStore store = Files.getFileStore(memory);
        final long freeBytes = store.getUsableSpace();
        if (freeBytes >= wantedBytes) {
            return directory;
        }
        directory.close();
        final long totalBytes = store.getTotalSpace();
        final String size = Math.ceilDiv(totalBytes - freeBytes, 1L << 30) + 1 + "g";
        return fallBack(
                memory + " has " + HostFacts.size(freeBytes) + " free of " + HostFacts.size(totalBytes) + ", but "
                        + HostFacts.size(wantedBytes) + " are needed",
                "Enlarge it: docker run --shm-size=" + size + ", or sudo mount -o remount,size=" + size + " " + memory);
    }

    private ProcessDirectory fallBack(final String cause, final String remedy) throws IOException {
        final Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        if (!hasWarned.getAndSet(true)) {
            log.accept(cause + ". The buffers of streams are in " + temporary
                    + " instead, which is slower if it is on a disk. " + remedy);
        }
        return ProcessDirectory.create(temporary);
    }
}
