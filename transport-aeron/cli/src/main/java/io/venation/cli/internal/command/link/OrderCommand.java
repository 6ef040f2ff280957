package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Json;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.site.Caller;
import io.venation.link.internal.site.OrderWait;
import io.venation.link.internal.wire.LinkProtocol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements the commands that let a running {@code link run} take one step for one stream. */
public abstract class OrderCommand extends StorageCommand {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Order order;

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the stream. Its last part is the name.")
    private Path directory;

    OrderCommand(final Order order) {
        this.order = order;
    }

    @Override
    protected int run() throws IOException {
        final String name = LinkProtocol.streamName(directory);
        if (order == Order.CREATE && !JournalSearch.isStreamName(name)) {
            throw new ParameterException(
                    spec().commandLine(), name + ": --all-in leaves such a directory out. Choose another name");
        }
        Signals.defer();
        try (OrderWait wait = new OrderWait(directory, order, Caller.SYSTEM)) {
            String outcome = wait.poll();
            for (; outcome == null; outcome = wait.poll()) {
                if (!Signals.pause(POLL_NS)) {
                    throw new CommandFailure(directory
                            + ": interrupted. A step that has begun still finishes. See: venation link status "
                            + directory);
                }
            }
            console().line(json() ? Json.of(new TreeMap<>(Map.of("stream", name, "outcome", outcome))) : outcome);
        }
        return VenationMain.EXIT_OK;
    }

    /** Implements {@code venation link create}. */
    @Command(
            name = "create",
            description =
                    "Add a stream to the running `link run --all-in` of this site. If a peer has the stream, this site copies it. Otherwise it becomes the original.",
            footer = {"", "Example:", "  venation link create /srv/streams/prices"})
    public static final class Create extends OrderCommand {
        Create() {
            super(Order.CREATE);
        }
    }

    /** Implements {@code venation link rewind}. */
    @Command(
            name = "rewind",
            description =
                    "Let one stream follow a peer that has taken it over. The frames that the peer lacks move to the journal DIR/tail-N.",
            footer = {"", "Example:", "  venation link rewind /srv/orders"})
    public static final class Rewind extends OrderCommand {
        Rewind() {
            super(Order.REWIND);
        }
    }

    /** Implements {@code venation link restart}. */
    @Command(
            name = "restart",
            description =
                    "Let one stream continue although its peers have deleted the next frames. It then begins at their first frame, and its present frames move to the journal DIR/before-N.",
            footer = {"", "Example:", "  venation link restart /srv/orders"})
    public static final class Restart extends OrderCommand {
        Restart() {
            super(Order.RESTART);
        }
    }
}
