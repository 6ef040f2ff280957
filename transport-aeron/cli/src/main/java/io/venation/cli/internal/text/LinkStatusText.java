package io.venation.cli.internal.text;

import io.venation.journal.JournalControl;
import io.venation.journal.JournalDirectory;
import io.venation.journal.JournalGap;
import io.venation.journal.StreamContent;
import io.venation.link.ConsumerStatus;
import io.venation.link.GapNote;
import io.venation.link.LinkMessageReader;
import io.venation.link.SiteStatus;
import io.venation.link.StreamStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Describes the journal of a link, for commands and for the status page. */
public final class LinkStatusText {
    private static final int NOTE_LIMIT = 20;

    private LinkStatusText() {}

    /** Returns the notes that the status lists. */
    public static List<GapNote> latest(final List<GapNote> notes) {
        return notes.subList(Math.max(0, notes.size() - NOTE_LIMIT), notes.size());
    }

    /** Describes frames that a sink with {@code --restart} has left out. */
    public static String gapText(final JournalGap gap) {
        return String.format(
                Locale.ROOT,
                "frames %,d to %,d are missing: the source no longer had them",
                gap.first(),
                gap.end() - 1);
    }

    /** Returns the fields of the {@link StatusJson} that are no metrics. While the directory has no journal, there is only its name. */
    public static Map<String, Object> details(final Path directory) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("directory", directory.toString());
        try {
            if (JournalDirectory.hasJournal(directory)) {
                try (JournalControl control = JournalControl.open(directory)) {
                    addJournal(fields, directory, control);
                }
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
        return fields;
    }

    private static void addJournal(final Map<String, Object> fields, final Path directory, final JournalControl control)
            throws IOException {
        final StreamStatus status = StreamStatus.of(directory, control, System.currentTimeMillis());
        final JournalControl.Position position = control.durablePosition();
        fields.put("stream", control.header().streamId().toString());
        fields.put("first", control.first());
        fields.put("chain_head", position == null ? null : position.chainHead().toString());
        fields.put("refused_datagrams", control.refusedDatagrams());
        fields.put(
                "gaps",
                JournalGap.list(directory).stream()
                        .map(gap -> Map.of("first", gap.first(), "next", gap.end()))
                        .toList());
        addStatus(fields, status);
        final List<GapNote> notes = GapNote.list(directory, control);
        fields.put("gap_note_count", notes.size());
        fields.put("gap_notes", latest(notes).stream().map(LinkStatusText::note).toList());
        final boolean hasMessages = control.content() == StreamContent.MESSAGES;
        fields.put("content", hasMessages ? "messages" : "bytes");
        if (hasMessages) {
            try (LinkMessageReader reader = LinkMessageReader.open(directory)) {
                fields.put("first_message", reader.next());
                fields.put("next_message", reader.end());
                fields.put("compression", reader.compression().toString());
            }
        }
        fields.put(
                "consumers",
                ConsumerStatus.list(directory, control, System.currentTimeMillis()).stream()
                        .map(LinkStatusText::consumer)
                        .toList());
    }

    private static void addStatus(final Map<String, Object> fields, final StreamStatus status) {
        fields.put("role", status.role().label());
        fields.put("writable", status.isWritable());
        fields.put("epoch", status.epoch());
        fields.put("epoch_id", status.epochId().toString());
        fields.put("damaged_segments", status.damagedSegments());
        fields.put("missing_frames", status.missingFrames());
        fields.put("scrubbed_ms", status.scrubbedMs() == 0 ? null : status.scrubbedMs());
        fields.put(
                "recorded_gaps",
                status.gaps().stream()
                        .map(gap -> Map.of("epoch", gap.epoch(), "first", gap.firstFrame()))
                        .toList());
        fields.put("behind", lag(status.behind()));
        fields.put("time_ahead_ms", status.aheadMs());
        fields.put("unreplicated_deleted", status.unreplicatedDeleted());
        fields.put("unread_deleted", status.unreadDeleted());
        fields.put("warnings", status.warnings());
        fields.put("sites", status.sites().stream().map(LinkStatusText::site).toList());
    }

    private static Map<String, Object> note(final GapNote note) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("next", note.number());
        fields.put("time_ms", note.timeMs());
        fields.put("certain", note.isCertain());
        fields.put("text", note.text());
        return fields;
    }

    private static Map<String, Object> site(final StreamStatus.Peer peer) {
        final SiteStatus connection = peer.connection();
        final Map<String, Object> site = new LinkedHashMap<>();
        site.put("name", connection.name());
        site.put("first", peer.entry().first());
        site.put("durable", peer.durable());
        site.put("heard_ms", peer.entry().heardMs());
        site.put("error", orNull(peer.entry().failure()));
        site.put("state", state(connection));
        site.put("stall", connection.state() == SiteStatus.State.STALLED ? stall(connection) : null);
        site.put(PathText.FIELD, PathText.fields(connection.path()));
        site.put("relation", peer.relation().name().toLowerCase(Locale.ROOT));
        site.put("lag", lag(peer.lag()));
        site.put("in_epoch", peer.hasSeenEpoch());
        site.put("alert", orNull(peer.alert()));
        return site;
    }

    private static String orNull(final String text) {
        return text.isEmpty() ? null : text;
    }

    private static Map<String, Object> lag(final StreamStatus.Lag lag) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("frames", lag.frames());
        fields.put("messages", lag.messages());
        fields.put("ms", lag.ms());
        return fields;
    }

    /** Returns the word for the state of a site. */
    public static String state(final SiteStatus site) {
        return site.state().name().toLowerCase(Locale.ROOT);
    }

    private static Map<String, Object> stall(final SiteStatus site) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(
                "cause", site.cause() == null ? "unknown" : site.cause().name().toLowerCase(Locale.ROOT));
        fields.put("since_ms", site.stalledSinceMs());
        fields.put("text", site.problem());
        return fields;
    }

    private static Map<String, Object> consumer(final ConsumerStatus consumer) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", consumer.name());
        fields.put("shared", consumer.isShared());
        fields.put("next", consumer.next());
        fields.put("lag", consumer.lagCount());
        fields.put("lag_ms", consumer.lagMs());
        fields.put("error", consumer.failure().isEmpty() ? null : consumer.failure());
        return fields;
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
