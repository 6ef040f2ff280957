package io.venation.bench.internal.stream;

import io.venation.frame.LatticeFrame;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.wire.DocumentContext;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes frames through a Chronicle Queue with default settings. The sender copies frames into memory-mapped files, and
 * the receiver reads them there. Frames are not verified. They survive the end of the process, but not a loss of power.
 *
 * <p>A queue starts a new file each day and never deletes one. To limit the disk space, the clock of this queue moves
 * to the next day after {@value #FRAMES_PER_FILE} frames. The sender is at most one file ahead, and the receiver
 * deletes the files that it has read.
 */
final class ChronicleQueueWay implements FrameWay {
    static final int FRAMES_PER_FILE = 20_000;
    private static final int BATCH = 16;

    static {
        // The monitor's thread needs Chronicle's affinity library, which the build leaves out.
        System.setProperty("chronicle.disk.monitor.disable", "true");
    }

    private final ProcessDirectory directory;
    private final ChronicleQueue queue;
    private final ExcerptAppender appender;
    private final ExcerptTailer tailer;
    private final UnsafeBuffer written = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer read = new UnsafeBuffer(0, 0);
    private final RandomFrames source = new RandomFrames();
    private final RandomFrames sink = new RandomFrames();
    private final AtomicLong receivedCount = new AtomicLong();
    private long sentCount;
    private int tailedCycle;
    private File tailedFile;
    /** The day that the queue's clock shows. The sender increments it. */
    private volatile long day = TimeUnit.MILLISECONDS.toDays(System.currentTimeMillis());

    ChronicleQueueWay(final Path parent) {
        try {
            directory = ProcessDirectory.create(parent);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        queue = ChronicleQueue.singleBuilder(directory.path())
                .timeProvider(() -> TimeUnit.DAYS.toMillis(day))
                .build();
        appender = queue.createAppender();
        appender.singleThreadedCheckDisabled(true); // created and closed here, used by the sending thread
        tailer = queue.createTailer();
        tailer.singleThreadedCheckDisabled(true);
    }

    @Override
    public int send() {
        if (sentCount - receivedCount.getAcquire() >= FRAMES_PER_FILE) {
            return 0;
        }
        try (DocumentContext document = appender.writingDocument()) {
            final Bytes<?> bytes = document.wire().bytes();
            written.wrap(bytes.addressForWrite(bytes.writePosition()), LatticeFrame.LENGTH);
            source.fill(written, 0);
            bytes.writeSkip(LatticeFrame.LENGTH);
        }
        sentCount++;
        if (sentCount % FRAMES_PER_FILE == 0) {
            day++;
        }
        return 1;
    }

    @Override
    public int receive() {
        int count = 0;
        while (count < BATCH && receiveOne()) {
            count++;
        }
        receivedCount.setRelease(receivedCount.getPlain() + count);
        return count;
    }

    private boolean receiveOne() {
        try (DocumentContext document = tailer.readingDocument()) {
            if (!document.isPresent()) {
                return false;
            }
            final Bytes<?> bytes = document.wire().bytes();
            read.wrap(bytes.addressForRead(bytes.readPosition(), LatticeFrame.LENGTH), LatticeFrame.LENGTH);
            sink.readNext(read, 0);
        }
        if (tailer.cycle() != tailedCycle) {
            tailedCycle = tailer.cycle();
            if (tailedFile != null) {
                IoUtil.deleteIfExists(tailedFile);
            }
            tailedFile = tailer.currentFile();
        }
        return true;
    }

    @Override
    public void close() {
        queue.close();
        directory.close();
    }
}
