package io.venation.link.internal;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.Refusals;
import io.venation.link.internal.site.StreamDirectories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Polls the certificates, passwords and users of a site on a thread of its own, because their disk can hang. It logs their warnings, and copies
 * them to a file next to the lock of each running stream, where the status and the metrics find them. Any thread.
 */
public final class CredentialWatch implements AutoCloseable {
    /** A change takes two polls, and applies within a second. */
    private static final long POLL_MS = 400;

    /** Something that is read again, or that expires. */
    @FunctionalInterface
    public interface Credential {
        /** Returns the present warnings. */
        List<String> poll(Instant now, Consumer<String> log);
    }

    private final StreamDirectories directories;
    private final Consumer<String> log;
    private final List<Credential> credentials = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("venation-credentials").factory());

    private List<String> warnings = List.of();

    /** Removes the warnings of a killed site. So create it when this site has locked its streams. */
    public CredentialWatch(final StreamDirectories directories, final Consumer<String> log) {
        this.directories = directories;
        this.log = log;
        publish();
    }

    /** Returns the warnings of the site that runs a stream. Any process. */
    public static List<String> warningsOf(final Path directory) {
        try {
            return new String(Files.readAllBytes(fileOf(directory)), StandardCharsets.UTF_8)
                    .lines()
                    .map(PrintableText::of)
                    .toList();
        } catch (final IOException _) { // it exists only while there are warnings
            return List.of();
        }
    }

    private static Path fileOf(final Path directory) {
        return directory.resolve(Refusals.SERVICE).resolve("warnings");
    }

    public synchronized void add(final Credential credential) {
        credentials.add(credential);
        if (credentials.size() == 1) {
            final ScheduledFuture<?> _ = thread.scheduleWithFixedDelay(this::poll, 0, POLL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        final Instant now = Instant.now();
        update(credentials.stream()
                .flatMap(credential -> credential.poll(now, log).stream())
                .map(PrintableText::of)
                .distinct()
                .toList());
    }

    private synchronized void update(final List<String> next) {
        if (!thread.isShutdown() && !(next.isEmpty() && warnings.isEmpty())) {
            next.stream().filter(warning -> !warnings.contains(warning)).forEach(log);
            warnings = next;
            publish(); // also for new streams
        }
    }

    private void publish() {
        try {
            directories.list().forEach(this::publishAt);
        } catch (final IOException _) {
            // the site reports that it cannot list its streams
        }
    }

    private void publishAt(final Path directory) {
        try {
            if (warnings.isEmpty()) {
                Files.deleteIfExists(fileOf(directory));
            } else if (!warnings.equals(warningsOf(directory))) {
                Files.write(fileOf(directory), warnings);
            }
        } catch (final IOException _) {
            // the stream does not run yet, or its disk is full. The log has the warnings
        }
    }

    @Override
    public synchronized void close() {
        update(List.of());
        thread.shutdown();
    }
}
