package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Json;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Request;
import io.venation.link.internal.site.Caller;
import io.venation.link.internal.site.Promotion;
import io.venation.link.internal.wire.LinkProtocol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link promote}, which makes this site the original of a stream. */
@Command(
        name = "promote",
        description =
                "Make this site the original. The present one stops its writer, hands all its data over, and becomes a copy. After an interruption, run the command again.",
        footer = {"", "Example:", "  venation link promote /srv/orders"})
public final class LinkPromoteCommand extends StorageCommand {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int STREAMS_PER_POLL = 10;

    /** A running service answers sooner, unless it still receives frames. */
    private static final long NOTE_NS = TimeUnit.SECONDS.toNanos(20);

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description =
                    "Directory of the journal, on which `venation link run` runs. Or the parent of several, to move them all.")
    private Path directory;

    @Option(
            names = "--force",
            description =
                    "If the original is unreachable or refuses, take the stream over without it. This gives up what it has not replicated.")
    private boolean isForced;

    @Option(
            names = "--alone",
            description =
                    "With --force: let in-sync and Kafka's acks=all mean durable at this site, until another site has caught up. An original"
                            + " that has lost its peer can do that too. With an arbiter, use it while the arbiter is down. It then lasts until the in-sync set can acknowledge again.")
    private boolean isAlone;

    @Option(
            names = "--drill",
            description =
                    "Rehearse a failover: make this copy the original of another stream, which the other sites ignore. It needs a new directory afterwards.")
    private boolean isDrill;

    @Override
    protected int run() throws IOException {
        if (isDrill && isForced) {
            throw new ParameterException(
                    spec().commandLine(),
                    "--drill: only rehearses a failover, and --force makes a real one. Give one of them");
        }
        if (isAlone && !isForced) {
            throw new ParameterException(
                    spec().commandLine(), "--alone: gives up the copy of new records, so it needs --force");
        }
        Signals.defer();
        final Request request = isDrill ? new Request.Drill() : new Request.Promote(isForced, isAlone, true);
        final List<Path> journals = JournalSearch.journalsAt(directory);
        final Map<Path, Promotion> promotions = new LinkedHashMap<>();
        try {
            for (final Path journal : journals) {
                promotions.put(journal, new Promotion(journal, request, Caller.SYSTEM));
            }
            final Map<Path, Answer.Promoted> results = await(promotions);
            results.values().stream()
                    .map(Answer.Promoted::aloneWarning)
                    .filter(warning -> !warning.isEmpty())
                    .distinct()
                    .forEach(warning -> console().error("warning: " + warning));
            // The site takes the other streams into a drill by itself.
            final boolean beginsDrill = isDrill && results.values().stream().anyMatch(Answer.Promoted::isChanged);
            promotions
                    .keySet()
                    .forEach(journal -> print(
                            journal,
                            results.get(journal),
                            beginsDrill || results.get(journal).isChanged()));
        } finally {
            CloseHelper.quietCloseAll(promotions.values());
        }
        return VenationMain.EXIT_OK;
    }

    /** The promotions run side by side, so that the streams are at different sites only for a short time. */
    private Map<Path, Answer.Promoted> await(final Map<Path, Promotion> promotions) throws IOException {
        final Map<Path, Answer.Promoted> results = new HashMap<>();
        for (long noteNs = System.nanoTime(); ; ) {
            for (final Path journal : List.copyOf(promotions.keySet())) {
                final Answer.Promoted result = results.containsKey(journal) ? null : poll(journal, promotions);
                if (result != null) {
                    results.put(journal, result);
                }
            }
            if (results.size() == promotions.size()) {
                return results;
            }
            if (System.nanoTime() - noteNs >= NOTE_NS) {
                noteNs = System.nanoTime();
                console()
                        .error("waiting for `venation link run` at this site. Unless it is catching up, check that"
                                + " process and its disk: venation link "
                                + (promotions.containsKey(directory) ? "status " : "list ") + directory);
            }
            if (!Signals.pause(POLL_NS * Math.ceilDiv(promotions.size(), STREAMS_PER_POLL))) {
                throw new CommandFailure(
                        directory + ": interrupted. The original can have handed over, so run the command again");
            }
        }
    }

    /** A site that has just returned deletes the streams that the others have deleted meanwhile. Their promotions end here. */
    private Answer.Promoted poll(final Path journal, final Map<Path, Promotion> promotions) throws IOException {
        try {
            return promotions.get(journal).poll();
        } catch (final IOException e) {
            if (journal.equals(directory) || JournalSearch.isJournal(journal)) {
                throw e;
            }
            CloseHelper.quietClose(promotions.remove(journal));
            console().error(LinkProtocol.streamName(journal) + ": the stream was deleted meanwhile");
            return null;
        }
    }

    private void print(final Path journal, final Answer.Promoted result, final boolean isChanged) {
        final String name = LinkProtocol.streamName(journal);
        final String prefix = journal.equals(directory) ? "" : name + ": ";
        final boolean wasForced = !isDrill && isChanged && result.epoch().cause() == StreamEpoch.Cause.TAKE_OVER;
        if (wasForced) {
            console()
                    .error("warning: " + prefix
                            + (result.missing().isEmpty()
                                    ? "the former original can have data that it had not replicated"
                                    : result.missing() + ". They are given up"));
        }
        result.warnings().forEach(warning -> console().error("warning: " + prefix + warning));
        record Promoted(String stream, long epoch, UUID epochId, boolean isChanged) {}
        record Risks(boolean isForced, boolean isAlone, String missing, List<String> warnings) {}
        console()
                .line(
                        json()
                                ? Json.merged(
                                        new Promoted(
                                                name,
                                                result.epoch().number(),
                                                result.epoch().id(),
                                                isChanged),
                                        new Risks(wasForced, isAlone, result.missing(), result.warnings()))
                                : prefix + "this site " + (isChanged ? "is now" : "is already")
                                        + " the original" + (isDrill ? " of a drill" : "") + ", in epoch "
                                        + result.epoch().text());
    }
}
