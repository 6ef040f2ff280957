package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.LinkStatusText;
import io.venation.frame.internal.PrintableText;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalDirectory;
import io.venation.link.SiteStatus;
import io.venation.link.StreamStatus;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.site.ServiceLock;
import io.venation.link.internal.site.StreamList;
import io.venation.link.internal.wire.LinkProtocol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link list}, which shows one line for each stream of a site. */
@Command(
        name = "list",
        description =
                "List the streams of a site, with their roles, their copies, the number of their tails and warnings, and the sites that are stalled or unreachable.",
        footer = {"", "Example:", "  venation link list /srv/streams"})
public final class LinkListCommand extends StorageCommand {
    @Parameters(index = "0", paramLabel = "PARENT", description = "The directory of `link run --all-in`.")
    private Path parent;

    /** The status is null if the directory has no journal, or an error. The error is null otherwise. */
    private record Row(String name, boolean isRunning, StreamStatus status, String error) {
        String text() {
            if (status == null) {
                return error == null ? "no stream yet" : "error: " + error;
            }
            return status.role().label().replace('_', ' ') + " in epoch " + status.epoch()
                    + (status.role() == StreamStatus.Role.COPY ? "" : ", " + Amount.count(status.copyCount(), "copy"))
                    + (status.tails().isEmpty()
                            ? ""
                            : ", " + Amount.count(status.tails().size(), "tail"))
                    + (status.warnings().isEmpty()
                            ? ""
                            : ", " + Amount.count(status.warnings().size(), "warning"))
                    + (isRunning ? troubles() : ", not running");
        }

        /** Returns the state of each site that should exchange frames with this one, and does not. */
        private Map<String, String> troubledSites() {
            final Map<String, String> states = new LinkedHashMap<>();
            for (final StreamStatus.Peer site : status.sites()) {
                if (site.relation() != StreamStatus.Relation.NONE
                        && site.connection().state() != SiteStatus.State.STREAMING) {
                    states.put(site.connection().name(), LinkStatusText.state(site.connection()));
                }
            }
            return states;
        }

        private String troubles() {
            return troubledSites().entrySet().stream()
                    .map(site -> ", " + PrintableText.of(site.getKey()) + " " + site.getValue())
                    .collect(Collectors.joining());
        }

        Record fields() {
            record Health(
                    String role,
                    long epoch,
                    long copies,
                    int tailCount,
                    List<String> warnings,
                    Map<String, String> troubledSites) {}
            record Fields(
                    String name,
                    boolean isRunning,
                    @Json.Inline Health health,
                    String error) {}
            final Health health = status == null
                    ? null
                    : new Health(
                            status.role().label(),
                            status.epoch(),
                            status.copyCount(),
                            status.tails().size(),
                            status.warnings(),
                            troubledSites());
            return new Fields(name, isRunning, health, error);
        }
    }

    @Override
    protected int run() throws IOException {
        final List<Row> rows = new ArrayList<>();
        for (final Path directory : JournalSearch.isJournal(parent) ? List.of(parent) : JournalSearch.allIn(parent)) {
            rows.add(read(directory));
        }
        final Path list = parent.resolve(StreamList.NAME);
        if (JournalSearch.isJournal(list)) {
            final Row row = read(list);
            if (row.status() == null || !row.status().warnings().isEmpty()) {
                rows.add(row);
            }
        }
        if (json()) {
            console()
                    .line(Json.of(
                            Map.of("streams", rows.stream().map(Row::fields).toList())));
        } else {
            final int width = rows.stream()
                    .mapToInt(row -> PrintableText.of(row.name()).length())
                    .max()
                    .orElse(1);
            rows.forEach(row -> console()
                    .line(String.format(
                            Locale.ROOT, "%-" + width + "s  %s", PrintableText.of(row.name()), row.text())));
        }
        return VenationMain.EXIT_OK;
    }

    private static Row read(final Path directory) {
        final String name = LinkProtocol.streamName(directory);
        try {
            final boolean isRunning = ServiceLock.isHeld(directory);
            if (!JournalDirectory.hasJournal(directory)) {
                return new Row(name, isRunning, null, null);
            }
            try (JournalControl control = JournalControl.open(directory)) {
                return new Row(name, isRunning, StreamStatus.of(directory, control, System.currentTimeMillis()), null);
            }
        } catch (final IOException e) {
            return new Row(name, false, null, FileErrors.describe(directory, e));
        }
    }
}
