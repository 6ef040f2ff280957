package io.venation.link.internal.site;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.LangUtil;

/**
 * Collects the durable steps of many streams, and runs them at the same time, so that their forces overlap. The thread of the site waits
 * meanwhile. So a step may use all objects of its own stream, and the log, but it must change nothing else.
 */
final class SideBySide implements AutoCloseable {
    private static final int THREAD_COUNT = 16;

    /** Fewer steps do not repay the start of threads. */
    private static final int LEAST_COUNT = 4;

    /** The connections need a turn after so many. */
    private static final int FULL_COUNT = 64;

    private record Job(StreamContext.Step step, Consumer<StreamContext.Step> then) {}

    private final Consumer<String> log;
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final List<Job> jobs = new ArrayList<>();
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREAD_COUNT,
            THREAD_COUNT,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("venation-link-state").factory());

    private volatile boolean isRunning;

    SideBySide(final Consumer<String> log) {
        this.log = log;
        threads.allowCoreThreadTimeOut(true);
    }

    /** Passes a line to the log, which only the thread of the site may call. */
    void log(final String line) {
        if (isRunning) {
            lines.add(line);
        } else {
            log.accept(line);
        }
    }

    /** Adds the only step of a stream. The thread of the site then continues with its outcome, which throws the error of the step. */
    void add(final StreamContext.Step step, final Consumer<StreamContext.Step> then) {
        jobs.add(new Job(step, then));
    }

    boolean isFull() {
        return jobs.size() >= FULL_COUNT;
    }

    /** Runs all steps, and those that they lead to. Allocates nothing without one. */
    void run() {
        while (!jobs.isEmpty()) {
            final List<Job> taken = List.copyOf(jobs);
            jobs.clear();
            if (taken.size() < LEAST_COUNT) {
                taken.forEach(job -> job.then().accept(job.step()));
            } else {
                runInThreads(taken);
            }
        }
    }

    private void runInThreads(final List<Job> taken) {
        isRunning = true;
        final List<StreamContext.Step> outcomes = taken.stream()
                .map(job -> CompletableFuture.supplyAsync(() -> outcomeOf(job.step()), threads))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        isRunning = false;
        for (String line = lines.poll(); line != null; line = lines.poll()) {
            log.accept(line);
        }
        for (int i = 0; i < taken.size(); i++) {
            taken.get(i).then().accept(outcomes.get(i));
        }
    }

    private static StreamContext.Step outcomeOf(final StreamContext.Step step) {
        try {
            step.run();
            return () -> {};
        } catch (final IOException | RuntimeException | Error e) {
            return () -> LangUtil.rethrowUnchecked(e);
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
