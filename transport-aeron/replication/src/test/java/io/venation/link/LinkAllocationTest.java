package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.ThreadMXBean;
import io.venation.Halves;
import io.venation.MemoryFolder;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.receipt.Suite;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the bytes that writing, committing, reading and copying allocate. Early rounds include the work of the compilers. Code
 * that allocates for each frame never has a round without allocation.
 */
final class LinkAllocationTest {
    private static final int FRAMES_PER_ROUND = 400;
    private static final int ROUND_LIMIT = 60;
    private static final long PAUSE_NS = 20_000;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final FrameKernels kernels = Kernels.select();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[1_000]);

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private Path directory;

    /** Creates a journal whose first segment is long enough for all frames. */
    @BeforeEach
    void create() throws IOException {
        directory = folder.resolve("journal");
        FrameJournal.create(
                        directory,
                        new SegmentHeader(
                                UUID.randomUUID(),
                                Suite.DEFAULT,
                                (ROUND_LIMIT + 1) * FRAMES_PER_ROUND,
                                0,
                                SegmentHeader.NO_HEAD),
                        kernels,
                        SystemEpochClock.INSTANCE,
                        false)
                .close();
    }

    @Test
    void shouldAllocateNothingForAFrame() throws Exception {
        final LinkReader.Handler handler = (sequence, buffer, offset, length) -> assertEquals(1_000, length);
        long allocated = -1;
        try (LinkWriter writer = LinkWriter.open(directory, kernels, new Acknowledgement.Replicated(1), Retention.ALL);
                LinkReader reader = new LinkReader(directory, 0, kernels)) {
            for (int round = 0; round < ROUND_LIMIT && allocated != 0; round++) {
                final long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < FRAMES_PER_ROUND; i++) {
                    writer.offer(payload, 0, payload.capacity());
                    if (i % 50 == 0) {
                        writer.commit().doWork();
                        writer.acknowledged();
                    }
                    reader.poll(handler);
                }
                allocated = threads.getCurrentThreadAllocatedBytes() - before;
            }
        }
        assertEquals(0, allocated);
    }

    /** The source reads the frames, and the sink verifies, writes, forces and reports them. */
    @Test
    @Tag("slow")
    void shouldAllocateNothingForACopiedFrame() throws Exception {
        final int port = FreePort.find();
        // The checks of each second allocate, and a round on a busy machine is longer. So the clock of the link stands
        // still.
        final NanoClock clock = () -> 1;
        long allocated = -1;
        try (EmbeddedDriver driver = EmbeddedDriver.launch();
                LinkWriter writer =
                        LinkWriter.open(directory, kernels, new Acknowledgement.Replicated(1), Retention.ALL);
                LinkAgent source = Halves.source(
                        new SessionContext(driver.aeron(), kernels, clock, new SecureRandom(), null, false),
                        SessionEndpoint.at("127.0.0.1", port),
                        new Halves.Served(directory, Retention.ALL, 0, publication -> null, event -> {}));
                LinkAgent sink = Halves.sink(
                        new SessionContext(driver.aeron(), kernels, clock, new SecureRandom(), null, false),
                        () -> SessionEndpoint.to("127.0.0.1", port, 0),
                        new Halves.Copied(folder.resolve("copy"), "copy", false, true, Retention.ALL, event -> {}))) {
            for (int round = 0; round < ROUND_LIMIT && allocated != 0; round++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < FRAMES_PER_ROUND; i++) {
                    payload.putInt(0, i % 100);
                    final long sequence = writer.offer(payload, 0, payload.capacity());
                    before -=
                            threads.getCurrentThreadAllocatedBytes(); // the writer has its own test, and the real clock
                    writer.commit().doWork();
                    before += threads.getCurrentThreadAllocatedBytes();
                    while (i % 10 == 0 && writer.acknowledged() <= sequence) {
                        if (source.doWork() + sink.doWork() == 0) {
                            LockSupport.parkNanos(PAUSE_NS);
                        }
                    }
                }
                allocated = threads.getCurrentThreadAllocatedBytes() - before;
            }
        }
        assertEquals(0, allocated);
    }
}
