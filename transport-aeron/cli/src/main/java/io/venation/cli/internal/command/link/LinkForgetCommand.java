package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Json;
import io.venation.journal.JournalControl;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.site.Retirement;
import io.venation.link.internal.site.StreamList;
import io.venation.link.internal.wire.LinkProtocol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link forget}, which retires another site. */
@Command(
        name = "forget",
        description =
                "Forget a site that will not return. It leaves the status and the metrics, and the retention no longer waits for it. After the last peer, writers and readers wait only for this disk by default. Run the command at each remaining site.",
        footer = {"", "Example:", "  venation link forget /srv/streams site-c"})
public final class LinkForgetCommand extends StorageCommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of a journal, or the parent of several.")
    private Path directory;

    @Parameters(index = "1", paramLabel = "SITE", description = "Name of the site, as `link status` shows it.")
    private String site;

    @Override
    protected int run() throws IOException {
        final List<Path> journals = JournalSearch.journalsAt(directory);
        for (final Path journal : journals) { // first, so that a refusal changes no stream
            try (JournalControl control = JournalControl.open(journal)) {
                Retirement.requireAbsent(journal, control, site);
            }
        }
        final List<String> streams = new ArrayList<>();
        for (final Path journal : journals) {
            if (Retirement.forget(journal, site)) {
                streams.add(LinkProtocol.streamName(journal));
            }
        }
        final Path list = directory.resolve(StreamList.NAME);
        if (JournalSearch.isJournal(list)) {
            Retirement.forget(list, site);
        }
        if (streams.isEmpty()) {
            throw new CommandFailure(
                    directory + ": no stream here knows the site " + site + ". `venation link status` has the names");
        }
        console()
                .line(
                        json()
                                ? Json.of(new TreeMap<>(Map.of("site", site, "streams", streams)))
                                : "forgot " + site + " in "
                                        + (streams.size() == 1 ? "1 stream" : streams.size() + " streams")
                                        + ". Also remove its key and its --peer. A site that runs with a --peer waits for a copy");
        return VenationMain.EXIT_OK;
    }
}
