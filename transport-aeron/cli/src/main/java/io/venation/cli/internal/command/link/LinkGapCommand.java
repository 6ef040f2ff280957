package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Json;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.StreamContent;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.scrub.Gaps;
import io.venation.link.internal.scrub.LostFrames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.SystemEpochClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link gap}, which gives up the frames that no site has. */
@Command(
        name = "gap",
        description =
                "Give up the damaged and missing frames of an original for good, so that writing and replication continue. All other data keeps its numbers."
                        + " Run `venation link verify` first, and end the writer.",
        footer = {"", "Example:", "  venation link gap /srv/orders"})
public final class LinkGapCommand extends StorageCommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the journal.")
    private Path directory;

    @Option(
            names = "--force",
            description = "Record the gap even if a site has had the frames, because that site is lost or damaged too.")
    private boolean isForced;

    @Override
    protected int run() throws IOException {
        Signals.defer();
        final List<LostFrames> lost = findLost();
        final boolean isRecorded =
                Gaps.record(directory, isForced, kernels(), SystemEpochClock.INSTANCE) != JournalControl.NOT_DAMAGED;
        try (JournalControl control = JournalControl.open(directory);
                MessageSearch search = new MessageSearch(directory, control, kernels())) {
            final List<Range> gaps = new ArrayList<>();
            for (final LostFrames frames : isRecorded ? lost : List.<LostFrames>of()) {
                gaps.add(describe(frames, control.content() == StreamContent.MESSAGES ? search : null));
            }
            record Report(boolean isRecorded, long epoch, List<Range> gaps) {}
            console()
                    .line(
                            json()
                                    ? Json.of(new Report(
                                            isRecorded, control.state().epoch().number(), gaps))
                                    : isRecorded
                                            ? "the stream continues in epoch "
                                                    + control.state().epoch().text()
                                            : "the journal has no damage, so nothing is given up");
        }
        return VenationMain.EXIT_OK;
    }

    private List<LostFrames> findLost() throws IOException {
        FrameJournal.recover(directory, kernels(), SystemEpochClock.INSTANCE);
        final List<LostFrames> all = new ArrayList<>();
        try (JournalControl control = JournalControl.open(directory)) {
            for (LostFrames next = LostFrames.find(directory, control, kernels(), 0, Long.MAX_VALUE);
                    next != null;
                    next = LostFrames.find(directory, control, kernels(), next.end(), Long.MAX_VALUE)) {
                all.add(next);
            }
        }
        return all;
    }

    /** Contains lost frames and, unless they belong to a byte stream, their messages. */
    private record Range(long first, long next, Long firstMessage, Long nextMessage) {}

    /** Returns lost frames, and prints them unless the output is JSON. A byte stream has no search. */
    private Range describe(final LostFrames frames, final MessageSearch search) throws IOException {
        Range lost = new Range(frames.first(), frames.end(), null, null);
        String text = range("frame", frames.first(), frames.end());
        if (search != null) {
            final long first = search.endBefore(frames.first()).number();
            final MessageSearch.Frame after = search.frameFrom(first);
            final long next = after == null
                    ? first
                    : after.firstSequence() < frames.end() ? after.wholeNumber() : after.firstNumber();
            lost = new Range(frames.first(), frames.end(), first, next);
            text += next > first ? ", with " + range("message number", first, next) : "";
        }
        if (!json()) {
            console().line("given up: " + text);
        }
        return lost;
    }

    private static String range(final String unit, final long first, final long end) {
        return end == first + 1 ? unit + " " + first : unit + "s " + first + " to " + (end - 1);
    }
}
