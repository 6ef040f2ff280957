package io.venation.kafka.internal;

import io.venation.frame.internal.PrintableText;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs each text at most once a minute, and only so many texts, because clients repeat their requests. Any thread. */
final class Events {
    private static final long PERIOD_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int COUNT_LIMIT = 100;
    private static final int LENGTH_LIMIT = 600;

    private final Consumer<String> log;
    private final Set<String> logged = new HashSet<>();
    private long periodNs = System.nanoTime();

    Events(final Consumer<String> log) {
        this.log = log;
    }

    void report(final String event) {
        final String text = PrintableText.of(event.substring(0, Math.min(event.length(), LENGTH_LIMIT)));
        if (isNew(text)) {
            log.accept("kafka: " + text);
        }
    }

    private synchronized boolean isNew(final String text) {
        if (System.nanoTime() - periodNs >= PERIOD_NS) {
            periodNs = System.nanoTime();
            logged.clear();
        }
        return logged.size() < COUNT_LIMIT && logged.add(text);
    }
}
