package io.venation.journal.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Contains the settings that a stream has at all sites. They are a reserved {@link SharedPosition}, so they reach the other sites as a
 * consumer does, and a fork lowers their start. A stream with settings contains records with keys and headers.
 *
 * @param start  the messages before this number are deleted, even if their segment is still there.
 * @param values by their names in Kafka. Neither has a line feed.
 */
public record StreamSettings(long start, Map<String, String> values) {
    public static final String NAME = ".settings";
    public static final StreamSettings NONE = new StreamSettings(0, Map.of());

    public static final String POLICY = "cleanup.policy";
    public static final String BYTES = "retention.bytes";
    public static final String AGE = "retention.ms";

    /** Contains the values of a stream that is about to be created. */
    private static final String PLAN = "plan";

    public StreamSettings {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /** Returns whether a stream has settings, or will get them. */
    public static boolean exist(final Path directory) {
        return Files.exists(Consumers.directoryOf(directory, NAME));
    }

    /** Returns {@link #NONE} if the stream has none, and null if they are damaged or incomplete. */
    public static StreamSettings read(final Path directory, final JournalView control) throws IOException {
        if (!exist(directory)) {
            return NONE;
        }
        final SharedPosition position = new SharedFile(directory, control, NAME).read();
        return position == null || position.note() == null ? null : of(position);
    }

    public static StreamSettings of(final SharedPosition position) {
        return new StreamSettings(position.next(), parse(position.note().text()));
    }

    private static Map<String, String> parse(final String text) {
        return text.lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (_, later) -> later));
    }

    public String text() {
        return values.entrySet().stream().map(entry -> entry + "\n").collect(Collectors.joining());
    }

    /** Stores the values in a directory without a journal. No kill can then leave the stream without them. */
    public void plan(final Path directory) throws IOException {
        final Path own = Files.createDirectories(Consumers.directoryOf(directory, NAME));
        StoreFiles.PLAIN.replace(own.resolve(PLAN), ByteBuffer.wrap(text().getBytes(UTF_8)));
        StoreFiles.PLAIN.forceDirectory(own.getParent());
        StoreFiles.PLAIN.forceDirectory(directory);
    }

    /** Gives an original the planned settings. A copy drops the plan, because another site has created the stream first. */
    public static void adoptPlan(
            final Path directory, final JournalView control, final long nowMs, final Supplier<UUID> ids)
            throws IOException {
        final Path plan = Consumers.directoryOf(directory, NAME).resolve(PLAN);
        if (!Files.exists(plan)) {
            return;
        }
        final SiteState state = control.state();
        if (!state.role().isCopy()) {
            final CommitNote note = new CommitNote(NAME, Files.readString(plan), nowMs, nowMs, false);
            new SharedFile(directory, control, NAME)
                    .update(
                            SharedPosition.of(0, state.epoch().id(), control.generation())
                                    .with(note),
                            true,
                            ids,
                            (stored, offered, siteId) -> stored == null ? offered.after(null, siteId) : stored);
        }
        Files.delete(plan);
        try {
            Files.delete(plan.getParent()); // otherwise a copy of a stream without settings would seem damaged
        } catch (final DirectoryNotEmptyException _) {
            // it has the settings
        }
    }

    /** Returns whether the stream asks for compaction alone. The link does not compact, so it keeps each message. */
    public boolean keepsAll() {
        return !List.of(values.getOrDefault(POLICY, "delete").split(",")).contains("delete");
    }

    /** Returns the limit {@link #BYTES} or {@link #AGE}, or that of the site if the stream has none. */
    public long limit(final String name, final long ofSite) {
        final String value = keepsAll() ? "-1" : values.get(name);
        try {
            return value == null
                    ? ofSite
                    : Long.parseLong(value) < 0 ? Long.MAX_VALUE : Math.max(1, Long.parseLong(value));
        } catch (final NumberFormatException _) {
            return Long.MAX_VALUE;
        }
    }
}
