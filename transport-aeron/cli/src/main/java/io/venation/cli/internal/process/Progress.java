package io.venation.cli.internal.process;

import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/** Shows a progress bar if the command runs on a terminal, and nothing otherwise. One thread. */
public final class Progress implements LongConsumer, AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int WIDTH = 79;

    private final ProgressBar bar;
    private final long totalBytes;
    private long nextNs = System.nanoTime();

    private Progress(final ProgressBar bar, final long totalBytes) {
        this.bar = bar;
        this.totalBytes = totalBytes;
    }

    /**
     * Starts a progress bar. With {@code --json}, or if no terminal is present, none is shown.
     *
     * @param console    of the command.
     * @param task       one word in the past tense.
     * @param totalBytes size of the whole task, for the estimate of the remaining time; −1 if unknown.
     * @param json       whether the command prints JSON.
     * @return the progress, which the caller must close.
     */
    public static Progress of(final Console console, final String task, final long totalBytes, final boolean json) {
        return new Progress(
                !json && Terminal.isTerminal(console)
                        ? bar(task, totalBytes).setUnit("MB", 1_000_000).build()
                        : null,
                totalBytes);
    }

    /** Starts a progress bar as {@link #of} does. It counts steps instead of bytes. */
    public static Progress ofSteps(final Console console, final String task, final long count, final boolean isHidden) {
        return new Progress(
                !isHidden && Terminal.isTerminal(console) ? bar(task, count).build() : null, count);
    }

    /**
     * Sets a fixed width. To find the width, the library would open the terminal and replace the JVM's signal handlers.
     */
    private static ProgressBarBuilder bar(final String task, final long totalBytes) {
        return new ProgressBarBuilder()
                .setTaskName(task)
                .setInitialMax(totalBytes)
                .showSpeed()
                .setStyle(ProgressBarStyle.ASCII)
                .setUpdateIntervalMillis(200)
                .clearDisplayOnFinish()
                .setConsumer(new ConsoleProgressBarConsumer(System.err, WIDTH));
    }

    /**
     * Shows progress, and ends the command if the process is ending.
     *
     * @param bytes number of bytes done so far.
     */
    @Override
    public void accept(final long bytes) {
        Signals.require();
        show(bytes);
    }

    /**
     * Shows progress.
     *
     * @param bytes number of bytes done so far.
     */
    public void show(final long bytes) {
        if (bar != null && System.nanoTime() - nextNs >= 0) {
            bar.stepTo(totalBytes < 0 ? bytes : Math.min(bytes, totalBytes));
            nextNs += INTERVAL_NS;
        }
    }

    @Override
    public void close() {
        if (bar != null) {
            bar.close();
        }
    }
}
