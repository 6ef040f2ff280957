package io.venation.kafka.internal;

import io.venation.journal.internal.StreamSettings;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.site.Caller;
import io.venation.link.internal.site.Deletion;
import io.venation.link.internal.site.OrderWait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;

/** Creates and deletes the streams of topics, as {@code link create} and {@code link delete} do. Any thread. */
final class StreamOrders {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Topics topics;
    private final BooleanSupplier isClosed;

    StreamOrders(final Topics topics, final BooleanSupplier isClosed) {
        this.topics = topics;
        this.isClosed = isClosed;
    }

    /** Creates all streams side by side. After an error, those that the site has created stay. */
    void create(final Map<Path, StreamSettings> streams) throws IOException {
        final List<OrderWait> waits = new ArrayList<>();
        try {
            for (final Map.Entry<Path, StreamSettings> stream : streams.entrySet()) {
                waits.add(new OrderWait(stream.getKey(), stream.getValue()));
            }
            await(waits);
        } catch (final IOException e) {
            CloseHelper.quietCloseAll(waits);
            final List<Path> empty = List.copyOf(streams.keySet()).subList(0, waits.size()).stream()
                    .filter(directory -> !JournalSearch.isJournal(directory))
                    .toList();
            try {
                delete(empty);
            } catch (final IOException other) {
                e.addSuppressed(other);
            }
            throw e;
        } finally {
            CloseHelper.quietCloseAll(waits);
            topics.list();
        }
    }

    private void await(final List<OrderWait> waits) throws IOException {
        waits.forEach(wait -> wait.shareWith(waits.size()));
        for (List<OrderWait> open = waits; !open.isEmpty(); ) {
            final List<OrderWait> rest = new ArrayList<>();
            for (final OrderWait wait : open) {
                if (wait.poll() == null) {
                    rest.add(wait);
                }
            }
            open = rest;
            pause(open.size());
        }
    }

    /** Each poll reads a directory, so many streams get fewer. */
    private void pause(final int count) throws IOException {
        if (isClosed.getAsBoolean()) {
            throw new IOException("the site is stopping");
        }
        LockSupport.parkNanos(POLL_NS * Math.ceilDiv(count, 16));
    }

    void delete(final List<Path> directories) throws IOException {
        final List<Deletion> deletions = new ArrayList<>();
        final List<OrderWait> waits = new ArrayList<>();
        try {
            for (final Path directory : directories) {
                deletions.add(new Deletion(directory, SystemNanoClock.INSTANCE));
                if (deletions.getLast().needsOrder()) {
                    waits.add(new OrderWait(directory, Order.DELETE, Caller.SYSTEM));
                }
            }
            await(waits);
            for (int i = 0; i < deletions.size(); i++) {
                topics.release(directories.get(i));
                deletions.get(i).begin();
            }
        } finally {
            CloseHelper.quietCloseAll(waits);
            topics.list();
        }
        for (final Deletion deletion : deletions) {
            while (!deletion.tryFinish()) {
                pause(1);
            }
        }
    }
}
