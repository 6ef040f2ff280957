package io.venation.cli.internal.command.link;

import io.venation.cli.CommandFailure;
import io.venation.cli.Json;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.Signals;
import io.venation.journal.JournalGap;
import io.venation.link.LinkReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link read}, which writes a stream to standard output. */
@Command(
        name = "read",
        description = "Write the data of a stream to standard output, exactly as it was written at the first site.",
        footer = {
            "",
            "Each frame is verified. With --json, each line describes one frame and contains its data in Base64.",
            "",
            "Examples:",
            "  venation link read /srv/orders >orders.log",
            "  venation link read /srv/copy --from 1204118 --follow"
        })
public final class LinkReadCommand extends StorageCommand {
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the journal.")
    private Path directory;

    @Option(
            names = "--from",
            paramLabel = "SEQUENCE",
            description = "First frame to read (default: the first that is kept).")
    private Long from;

    @Option(names = "--follow", description = "Wait for new data until interrupted.")
    private boolean follows;

    @Override
    protected int run() throws IOException {
        if (from != null && from < 0) {
            throw new ParameterException(spec().commandLine(), "--from=" + from + ": must be at least 0");
        }
        Signals.defer();
        try (LinkReader reader = new LinkReader(directory, from == null ? 0 : from, kernels())) {
            if (from == null) {
                reader.seek(reader.control().first());
            }
            final long end = reader.control().readable();
            long pauseNs = SHORTEST_PAUSE_NS;
            while ((follows || reader.next() < end) && !Signals.isRequested()) {
                final int count = reader.poll(this::print);
                if (count < 0) {
                    throw failure(reader, count);
                }
                pauseNs = count > 0 ? SHORTEST_PAUSE_NS : Math.min(LONGEST_PAUSE_NS, 2 * pauseNs);
                if (pauseNs == LONGEST_PAUSE_NS) {
                    reader.control().requireInPlace();
                }
                if (count == 0) {
                    Signals.pause(pauseNs);
                }
            }
        }
        return VenationMain.EXIT_OK;
    }

    private void print(final long sequence, final DirectBuffer buffer, final int offset, final int length) {
        final byte[] payload = new byte[length];
        buffer.getBytes(offset, payload);
        if (json()) {
            final Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("sequence", sequence);
            fields.put("bytes", length);
            fields.put("data", Base64.getEncoder().encodeToString(payload));
            console().line(Json.of(fields));
        } else {
            console().write(payload);
        }
    }

    private CommandFailure failure(final LinkReader reader, final int code) throws IOException {
        final long next = reader.next();
        if (code == LinkReader.DAMAGED) {
            return new CommandFailure(directory + ": frame " + next + " is damaged: "
                    + reader.damage().sentence()
                    + ". A running `venation link source` or `venation link sink` fetches it from the other site. Then"
                    + " continue with --from " + next);
        }
        final boolean isInGap = JournalGap.list(directory).stream().anyMatch(gap -> gap.contains(next));
        final long kept = reader.skip();
        return new CommandFailure(directory + ": the frames from " + next + " to " + (kept - 1)
                + (isInGap ? " are missing: the source no longer had them" : " are not in the journal")
                + ". Continue with --from " + kept);
    }
}
