package io.venation.bench.internal.lan;

import io.venation.bench.internal.measure.CommandReport;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.agrona.IoUtil;

/** Copies the stored file into a new store with {@code venation snapshot sync}. */
final class SyncTransfer implements Transfer {
    private final Lan lan;
    private final Build build;
    private final String root;
    private final String address;
    private final Command server;

    SyncTransfer(final Lan lan, final Build build) throws IOException, InterruptedException {
        this.lan = lan;
        this.build = build;
        final String store = "--store=" + lan.newFolder();
        final List<String> put = build.venation("store", "put", lan.file().toString(), store, "--json");
        root = CommandReport.parse(lan.line().start(Site.A, "store put", put).output())
                .root();
        address = lan.newAddress(Site.A);
        server = lan.serve(build, Site.A, "store", "serve", store, "--listen=" + address);
    }

    @Override
    public Turn turn() throws IOException, InterruptedException {
        final Path copy = lan.newFolder();
        final Meter meter = new Meter(lan, Map.of(Meter.SENDER, server));
        final Turn turn = meter.untilExit(
                Meter.RECEIVER, lan.start(build, Site.B, "snapshot", "sync", address, copy.toString(), root));
        lan.checkOutput(build, "store", "cat", root, "--store=" + copy);
        IoUtil.delete(copy.toFile(), false);
        return turn;
    }
}
