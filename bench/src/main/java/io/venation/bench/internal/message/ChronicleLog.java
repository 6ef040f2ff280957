package io.venation.bench.internal.message;

import java.nio.file.Path;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.PointerBytesStore;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.wire.DocumentContext;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes to a Chronicle Queue with default settings: to memory-mapped files, without fsync. All messages have one length. */
final class ChronicleLog extends MessageLog {
    static {
        // The monitor's thread needs Chronicle's affinity library, which the build leaves out.
        System.setProperty("chronicle.disk.monitor.disable", "true");
    }

    private final ChronicleQueue queue;
    private final ExcerptAppender appender;
    private final ExcerptTailer tailer;
    private final PointerBytesStore written = BytesStore.nativePointer();
    private long writtenAddress;

    ChronicleLog(final Path directory) {
        queue = ChronicleQueue.singleBuilder(directory).build();
        appender = queue.createAppender();
        appender.writeText("first"); // creates the file before the clock starts
        tailer = queue.createTailer().toEnd();
    }

    @Override
    protected void append(final DirectBuffer message) {
        if (message.addressOffset() != writtenAddress) {
            writtenAddress = message.addressOffset();
            written.set(writtenAddress, message.capacity());
        }
        appender.writeBytes(written);
    }

    @Override
    protected void flush() {}

    @Override
    protected void read(final long firstNumber) {
        final UnsafeBuffer message = new UnsafeBuffer(0, 0);
        while (true) {
            try (DocumentContext document = tailer.readingDocument()) {
                if (!document.isPresent()) {
                    return;
                }
                final Bytes<?> bytes = document.wire().bytes();
                final int length = (int) bytes.readRemaining();
                message.wrap(bytes.addressForRead(bytes.readPosition(), length), length);
                check(message, 0, length);
            }
        }
    }

    @Override
    public void close() {
        queue.close();
        BackgroundResourceReleaser.releasePendingResources(); // a deleted file takes disk space until it is unmapped
    }
}
