package io.venation.cli.internal.text;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.StreamContent;
import io.venation.link.ConsumerStatus;
import io.venation.link.GapNote;
import io.venation.link.LinkMessageReader;
import io.venation.link.SiteStatus;
import io.venation.link.StreamStatus;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** Describes the journal of a link, for commands and for the status page. */
public final class LinkStatusText {
    private static final int NOTE_LIMIT = 20;

    private LinkStatusText() {}

    /** Describes another site. The stall is null unless the site is stalled. */
    record Site(
            String name,
            @Json.Inline Progress progress,
            SiteStatus.State state,
            Stall stall,
            PathText.Fields networkPath,
            @Json.Inline Standing standing) {}

    record Progress(long first, long durable, long heardMs, String error) {}

    record Stall(String cause, long sinceMs, String text) {}

    record Standing(StreamStatus.Relation relation, StreamStatus.Lag lag, boolean isInEpoch, String alert) {}

    private record Range(long first, long next) {}

    private record Consumer(String name, boolean isShared, long next, long lag, long lagMs, String error) {}

    /** Returns the notes that the status lists. */
    public static List<GapNote> latest(final List<GapNote> notes) {
        return notes.subList(Math.max(0, notes.size() - NOTE_LIMIT), notes.size());
    }

    /** Returns the fields of the {@link StatusJson} that are no metrics. While the directory has no journal, there is only its name. */
    public static Record details(final Path directory) {
        record Details(Path directory, @Json.Inline List<Record> journal) {}
        try {
            if (!JournalDirectory.hasJournal(directory)) {
                return new Details(directory, null);
            }
            try (JournalControl control = JournalControl.open(directory)) {
                final StreamStatus status = StreamStatus.of(directory, control, System.currentTimeMillis());
                return new Details(
                        directory,
                        List.of(
                                frames(directory, control),
                                health(status),
                                copies(status),
                                content(directory, control)));
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static Record frames(final Path directory, final JournalControl control) throws IOException {
        record Frames(UUID stream, long first, Digest chainHead, long refusedDatagrams, List<Range> gaps) {}
        final JournalControl.Position position = control.durablePosition();
        return new Frames(
                control.state().streamId(),
                control.first(),
                position == null ? null : position.chainHead(),
                control.refusedDatagrams(),
                SavedTail.skipped(directory).stream()
                        .map(gap -> new Range(gap.first(), gap.next()))
                        .toList());
    }

    private static Record health(final StreamStatus status) {
        record Role(StreamStatus.Role role, boolean isWritable, long epoch, UUID epochId) {}
        record Gap(long epoch, long first) {}
        record Health(
                @Json.Inline Role role,
                long damagedSegments,
                long missingFrames,
                Long scrubbedMs,
                List<Gap> recordedGaps,
                List<String> tails) {}
        return new Health(
                new Role(status.role(), status.isWritable(), status.epoch(), status.epochId()),
                status.damagedSegments(),
                status.missingFrames(),
                status.scrubbedMs() == 0 ? null : status.scrubbedMs(),
                status.gaps().stream()
                        .map(gap -> new Gap(gap.epoch(), gap.firstFrame()))
                        .toList(),
                status.tails().stream().map(Path::toString).toList());
    }

    private static Record copies(final StreamStatus status) {
        record Lags(StreamStatus.Lag behind, long timeAheadMs, long unreplicatedDeleted, long unreadDeleted) {}
        record Copies(@Json.Inline Lags lags, List<String> warnings, List<Site> sites) {}
        return new Copies(
                new Lags(status.behind(), status.aheadMs(), status.unreplicatedDeleted(), status.unreadDeleted()),
                status.warnings(),
                status.sites().stream().map(LinkStatusText::site).toList());
    }

    private static Record content(final Path directory, final JournalControl control) throws IOException {
        record Note(long next, long timeMs, boolean isCertain, String text) {}
        record Messages(long firstMessage, long nextMessage, String compression) {}
        record Content(
                int gapNoteCount,
                List<Note> gapNotes,
                String content,
                @Json.Inline Messages messages,
                List<Consumer> consumers) {}
        final List<GapNote> notes = GapNote.list(directory, control);
        final boolean hasMessages = control.content() == StreamContent.MESSAGES;
        try (LinkMessageReader reader =
                hasMessages ? LinkMessageReader.open(directory).readUnacknowledged() : null) {
            return new Content(
                    notes.size(),
                    latest(notes).stream()
                            .map(note -> new Note(note.number(), note.timeMs(), note.isCertain(), note.text()))
                            .toList(),
                    hasMessages ? "messages" : "bytes",
                    hasMessages
                            ? new Messages(
                                    reader.next(),
                                    reader.end(),
                                    reader.compression().toString())
                            : null,
                    ConsumerStatus.list(directory, control, System.currentTimeMillis()).stream()
                            .map(LinkStatusText::consumer)
                            .toList());
        }
    }

    private static Consumer consumer(final ConsumerStatus status) {
        final String error = orNull(status.failure());
        return new Consumer(status.name(), status.isShared(), status.next(), status.lagCount(), status.lagMs(), error);
    }

    private static Site site(final StreamStatus.Peer peer) {
        final SiteStatus site = peer.connection();
        final String cause =
                site.cause() == null ? "unknown" : site.cause().name().toLowerCase(Locale.ROOT);
        return new Site(
                site.name(),
                new Progress(
                        peer.entry().first(),
                        peer.durable(),
                        peer.entry().heardMs(),
                        orNull(peer.entry().failure())),
                site.state(),
                site.state() == SiteStatus.State.STALLED
                        ? new Stall(cause, site.stalledSinceMs(), site.problem())
                        : null,
                PathText.fields(site.path()),
                new Standing(peer.relation(), peer.lag(), peer.hasSeenEpoch(), orNull(peer.alert())));
    }

    private static String orNull(final String text) {
        return text.isEmpty() ? null : text;
    }

    /** Returns the word for the state of a site. */
    public static String state(final SiteStatus site) {
        return site.state().name().toLowerCase(Locale.ROOT);
    }

    /** Formats a time with its two largest units at most. */
    public static String duration(final long ms) {
        if (ms < 10_000) {
            return ms + " ms";
        }
        final long seconds = ms / 1_000;
        if (seconds < 600) {
            return seconds + " s";
        }
        final long minutes = seconds / 60;
        return minutes < 600 ? minutes + " min" : minutes < 2_880 ? minutes / 60 + " h" : minutes / 1_440 + " days";
    }
}
