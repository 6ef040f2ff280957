package io.venation.link.internal.site;

import java.io.IOException;
import java.util.ArrayDeque;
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

    private record Job(Step step, Consumer<Step> then) {}

    private final Consumer<String> log;
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final List<Job> jobs = new ArrayList<>();

    /** An error in one of these leaves the others for the next {@link #run}, because they can have open journals. */
    private final Queue<Job> due = new ArrayDeque<>();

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
    void add(final Step step, final Consumer<Step> then) {
        jobs.add(new Job(step, then));
    }

    boolean isFull() {
        return jobs.size() >= FULL_COUNT;
    }

    /** Runs all steps, and those that they lead to. Allocates nothing without one. */
    void run() {
        while (!due.isEmpty() || !jobs.isEmpty()) {
            if (due.isEmpty()) {
                due.addAll(jobs.size() < LEAST_COUNT ? jobs : runInThreads());
                jobs.clear();
                for (String line = lines.poll(); line != null; line = lines.poll()) {
                    log.accept(line);
                }
            }
            final Job job = due.remove();
            job.then().accept(job.step());
        }
    }

    /** Returns the jobs with their outcomes in place of their steps. */
    private List<Job> runInThreads() {
        isRunning = true;
        try {
            final List<CompletableFuture<Job>> results = jobs.stream()
                    .map(job ->
                            CompletableFuture.supplyAsync(() -> new Job(outcomeOf(job.step()), job.then()), threads))
                    .toList();
            return results.stream().map(CompletableFuture::join).toList();
        } finally {
            isRunning = false;
        }
    }

    private static Step outcomeOf(final Step step) {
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
