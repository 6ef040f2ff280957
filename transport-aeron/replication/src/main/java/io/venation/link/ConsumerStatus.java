package io.venation.link;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.ConsumerPositions;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.ReadPosition;
import io.venation.journal.internal.StreamContent;
import io.venation.link.internal.read.MessageSearch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells how far a {@link LinkConsumer} is behind the durable end of its journal. In a byte stream, it counts frames instead of messages.
 *
 * @param name     of the consumer.
 * @param next     its committed position, or -1 if that is unknown.
 * @param lagCount messages after this position.
 * @param lagMs    age of the oldest of them that is kept.
 * @param failure  why the consumer cannot continue, or an empty text.
 * @param isShared whether its position is replicated, see {@link LinkConsumer#share()}.
 */
public record ConsumerStatus(String name, long next, long lagCount, long lagMs, String failure, boolean isShared) {
    /** Describes a consumer that is not shared. */
    public ConsumerStatus(
            final String name, final long next, final long lagCount, final long lagMs, final String failure) {
        this(name, next, lagCount, lagMs, failure, false);
    }

    /**
     * Describes all consumers of a journal, running or not. Any thread.
     *
     * @param directory of the journal.
     * @param control   its control file.
     * @param nowMs     ms since 1970.
     * @return a list in the order of the names.
     * @throws IOException if the disk fails.
     */
    public static List<ConsumerStatus> list(final Path directory, final JournalControl control, final long nowMs)
            throws IOException {
        final List<String> names = Consumers.names(directory);
        if (names.isEmpty()) {
            return List.of();
        }
        final List<ConsumerStatus> all = new ArrayList<>();
        try (MessageSearch search = new MessageSearch(directory, control, Kernels.select())) {
            for (final String name : names) {
                try {
                    final boolean isShared = ConsumerPositions.isShared(directory, control, name);
                    if (isShared || Consumers.isLocal(directory, name)) {
                        final ReadPosition position = ConsumerPositions.position(directory, control, name);
                        final String problem = LinkConsumer.problem(directory, control, name, position);
                        final ConsumerStatus status = problem == null
                                ? measure(name, position.next(), directory, control, search, nowMs)
                                : new ConsumerStatus(name, position == null ? -1 : position.next(), 0, 0, problem);
                        all.add(new ConsumerStatus(
                                name, status.next, status.lagCount, status.lagMs, status.failure, isShared));
                    }
                } catch (final IOException e) { // one consumer must not hide the status of the link
                    all.add(new ConsumerStatus(name, -1, 0, 0, "cannot be read: " + e.getMessage()));
                }
            }
        }
        return List.copyOf(all);
    }

    private static ConsumerStatus measure(
            final String name,
            final long next,
            final Path directory,
            final JournalControl control,
            final MessageSearch search,
            final long nowMs)
            throws IOException {
        final boolean hasMessages = control.content() == StreamContent.MESSAGES;
        final long lagCount = (hasMessages ? search.endBefore(control.durable()).number() : control.durable()) - next;
        if (lagCount <= 0) {
            return new ConsumerStatus(name, next, 0, 0, "");
        }
        final long lagMs;
        final boolean isKept;
        final boolean isDeleted;
        if (hasMessages) {
            final MessageSearch.Frame frame = search.frameFrom(next);
            final MessageSearch.Span span = search.framesOf(next);
            lagMs = frame == null ? 0 : Math.max(0, nowMs - frame.end().timeMs());
            isKept = span != null && span.first() >= control.first();
            isDeleted = span != null
                    ? span.first() < control.first()
                    : frame != null && frame.end().sequence() == control.first() + 1;
        } else {
            lagMs = control.ageMs(directory, next, nowMs);
            isDeleted = next < control.first();
            isKept = !isDeleted;
        }
        final String cause = isDeleted
                ? "its next data is deleted"
                : "its next data is missing or damaged. First run `venation link verify " + directory + "`";
        final String failure =
                cause + ". To find the next readable position: venation link read " + directory + " --from " + next;
        return new ConsumerStatus(name, next, lagCount, lagMs, isKept ? "" : failure);
    }
}
