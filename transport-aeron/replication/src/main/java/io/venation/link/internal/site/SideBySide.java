package io.venation.link.internal.site;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.agrona.LangUtil;

/** Runs a durable write for each of many streams at the same time, so that the disk can join their forces. */
final class SideBySide {
    private static final int THREAD_COUNT = 16;

    /** Fewer writes do not repay the start of threads. */
    private static final int LEAST_COUNT = 4;

    private SideBySide() {}

    /** Returns when all steps have ended. Each stream logs its own error. */
    static void run(final Map<SiteStream, StreamContext.Step> steps) {
        if (steps.size() < LEAST_COUNT) {
            steps.forEach(SiteStream::attempt);
            return;
        }
        final Map<SiteStream, Future<?>> results = new LinkedHashMap<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(
                THREAD_COUNT,
                Thread.ofPlatform().daemon().name("venation-link-state").factory())) {
            steps.forEach((stream, step) -> results.put(stream, threads.submit(() -> {
                step.run();
                return null;
            })));
        }
        results.forEach((stream, result) -> stream.attempt(() -> {
            if (result.state() == Future.State.FAILED) {
                LangUtil.rethrowUnchecked(result.exceptionNow());
            }
        }));
    }
}
