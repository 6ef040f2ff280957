package io.venation.bench.internal.message;

import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.bench.internal.wan.SiteKeys;
import io.venation.link.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs {@code link source} and {@code link sink} with their defaults at the ends of a line, until the line ends. They have two streams. */
final class LineSites {
    private static final String ADDRESS = Site.A.address() + ":20000";
    private static final List<String> STREAMS = List.of(SiteKeys.STREAM, SiteKeys.OTHER_STREAM);

    private final EmulatedLine line;
    private final Path folder;

    /** Takes an empty folder, and the bytes that each journal keeps. */
    LineSites(final EmulatedLine line, final Path folder, final long keptBytes)
            throws IOException, InterruptedException {
        this.line = line;
        this.folder = folder;
        final SiteKeys keys = new SiteKeys(folder, false);
        start(Site.A, "source", "--listen=" + ADDRESS, keys, keptBytes);
        start(Site.B, "sink", ADDRESS, keys, keptBytes);
        for (final String stream : STREAMS) {
            Progress.await(
                    "the connection of the sink",
                    () -> Files.exists(journal(Site.B, stream).resolve("control")));
        }
    }

    private void start(
            final Site site, final String command, final String address, final SiteKeys keys, final long keptBytes)
            throws IOException, InterruptedException {
        Files.createDirectory(folder.resolve(site.name()));
        line.startVenation(
                        site,
                        "link",
                        command,
                        address,
                        journal(site, STREAMS.getFirst()).toString(),
                        journal(site, STREAMS.getLast()).toString(),
                        keys.option(site),
                        "--keep=" + (keptBytes / 1_000_000 + 200) + "MB")
                .awaitGreeting("until interrupted");
    }

    private Path journal(final Site site, final String stream) {
        return folder.resolve(site.name()).resolve(stream);
    }

    /** Opens the stream without compression, or the one with it. */
    LinkLog openLog(final Compression compression) throws IOException {
        final String stream = compression.equals(Compression.NONE) ? STREAMS.getFirst() : STREAMS.getLast();
        return LinkLog.replicated(journal(Site.A, stream), journal(Site.B, stream), compression);
    }

    /** Returns the bytes of all packets that the source's site has sent. */
    long sentBytes() throws IOException, InterruptedException {
        final String row = line.run(Site.A, "cat", "/proc/net/dev")
                .lines()
                .map(String::strip)
                .filter(text -> text.startsWith("line:"))
                .findFirst()
                .orElseThrow();
        return Long.parseLong(row.substring("line:".length()).strip().split(" +", -1)[8]);
    }
}
