package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.Json;
import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.SavedTail;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.site.Caller;
import io.venation.link.internal.site.Deletion;
import io.venation.link.internal.site.OrderWait;
import io.venation.link.internal.wire.LinkProtocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link delete}, which deletes a stream at this site. */
@Command(
        name = "delete",
        description =
                "Delete a stream at this site, with its consumers and tails. `link run --all-in` can keep running. The other sites keep the stream, unless they run with --together or an arbiter.",
        footer = {"", "Example:", "  venation link delete /srv/streams/prices"})
public final class LinkDeleteCommand extends StorageCommand {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the stream.")
    private Path directory;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    protected int run() throws IOException {
        final Deletion deletion = new Deletion(directory, SystemNanoClock.INSTANCE);
        final boolean reachesAllSites = deletion.needsOrder();
        final String name = LinkProtocol.streamName(directory);
        if (!yes && !Terminal.confirms(console(), question(directory, reachesAllSites))) {
            throw new CommandFailure("nothing was deleted. To delete the stream without a question: add --yes");
        }
        Signals.defer();
        try (OrderWait order = reachesAllSites ? new OrderWait(directory, Order.DELETE, Caller.SYSTEM) : null) {
            while (order != null && order.poll() == null) {
                pause();
            }
            deletion.begin();
        }
        while (!deletion.tryFinish()) {
            pause();
        }
        console()
                .line(
                        json()
                                ? Json.of(Map.of("deleted", name))
                                : "deleted " + name + (reachesAllSites ? ". The other sites follow" : " at this site"));
        return VenationMain.EXIT_OK;
    }

    static String question(final Path directory, final boolean reachesAllSites) throws IOException {
        final List<String> tails = Files.isDirectory(directory)
                ? SavedTail.list(directory).stream().map(Path::toString).toList()
                : List.of();
        return PrintableText.of("Delete all messages of " + LinkProtocol.streamName(directory)
                        + (reachesAllSites ? " at all sites" : " at this site")
                        + (tails.isEmpty()
                                ? ""
                                : ", and those that a rewind or a restart has saved in " + String.join(", ", tails)))
                + "? [y/N] ";
    }

    private void pause() {
        if (!Signals.pause(POLL_NS)) {
            throw new CommandFailure(directory + ": interrupted. To finish the deletion, run the command again");
        }
    }
}
