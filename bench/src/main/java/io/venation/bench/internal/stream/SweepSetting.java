package io.venation.bench.internal.stream;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.venation.aeron.PlaneContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.BackoffIdleStrategy;

/** Contains the settings of one measurement of {@code --sweep}. An MTU of 0 stands for the default. */
record SweepSetting(int termMib, int mtuLength, ThreadingMode threadingMode, int sleepMicros) {
    private static final int TERM_MIB = 16;
    private static final int SLEEP_MICROS = 100;

    /** Returns the settings for a channel, with one change at a time. */
    static List<SweepSetting> of(final String channel) {
        final List<SweepSetting> settings = new ArrayList<>();
        for (final int termMib : List.of(1, 4, TERM_MIB, 64)) {
            settings.add(new SweepSetting(termMib, 0, ThreadingMode.SHARED, SLEEP_MICROS));
        }
        if (!channel.equals(AeronWays.IPC)) {
            for (final int mtuLength : List.of(1_440, 6_272, 12_480, 24_960)) {
                settings.add(new SweepSetting(TERM_MIB, mtuLength, ThreadingMode.SHARED, SLEEP_MICROS));
            }
        }
        settings.add(new SweepSetting(TERM_MIB, 0, ThreadingMode.SHARED, 1_000));
        settings.add(new SweepSetting(TERM_MIB, 0, ThreadingMode.SHARED, 10));
        settings.add(new SweepSetting(TERM_MIB, 0, ThreadingMode.DEDICATED, SLEEP_MICROS));
        return settings;
    }

    MediaDriver launchDriver(final Path directory) {
        return MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(directory.resolve("aeron").toString())
                .threadingMode(threadingMode)
                .sharedIdleStrategy(idle())
                .conductorIdleStrategy(idle())
                .senderIdleStrategy(idle())
                .receiverIdleStrategy(idle())
                .termBufferSparseFile(false));
    }

    private BackoffIdleStrategy idle() {
        return new BackoffIdleStrategy(
                10, 20, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(sleepMicros));
    }

    PlaneContext context(final MediaDriver driver) {
        return new PlaneContext()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .termLength(termMib << 20)
                .mtuLength(mtuLength);
    }

    String label() {
        return "term %s MiB mtu %s %s %s us"
                .formatted(termMib, mtuLength == 0 ? "-" : mtuLength, threadingMode, sleepMicros);
    }
}
