package io.venation.kafka.internal;

import io.venation.MemoryFolder;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.FrameLocation;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test an endpoint with a new stream, whose segments are short. */
@Timeout(120)
abstract class SingleSite {
    static final int SEGMENT_FRAMES = 16;

    @TempDir(factory = MemoryFolder.class)
    Path folder;

    Broker broker;

    @BeforeEach
    void start() throws IOException {
        broker = new Broker(folder).create(SEGMENT_FRAMES);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    /** Deletes all segments that the retention may delete. */
    void retain() throws IOException {
        try (JournalControl control = JournalControl.open(broker.directory)) {
            new Retention(1, Long.MAX_VALUE).apply(broker.directory, control, System.currentTimeMillis(), 0, _ -> {});
        }
    }

    void damage(final long sequence) throws IOException {
        final FrameLocation location = FrameLocation.of(broker.directory, sequence);
        try (RandomAccessFile file = new RandomAccessFile(location.file().toFile(), "rw")) {
            file.seek(location.payloadOffset());
            file.write(0);
        }
    }
}
