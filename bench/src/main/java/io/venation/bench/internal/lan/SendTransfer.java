package io.venation.bench.internal.lan;

import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Copies the file with {@code venation send}. */
final class SendTransfer implements Transfer {
    private final Lan lan;
    private final Build build;
    private final Path inbox;
    private final String address;
    private final Command receiver;

    SendTransfer(final Lan lan, final Build build) throws IOException, InterruptedException {
        this.lan = lan;
        this.build = build;
        inbox = lan.newFolder();
        address = lan.newAddress(Site.B);
        receiver = lan.serve(build, Site.B, "receive", "--listen=" + address, "--into=" + inbox);
    }

    @Override
    public Turn turn() throws IOException, InterruptedException {
        final Path file = lan.file();
        final Meter meter = new Meter(lan, Map.of(Meter.RECEIVER, receiver));
        final Turn turn =
                meter.untilExit(Meter.SENDER, lan.start(build, Site.A, "send", file.toString(), "--to=" + address));
        final Path copy = inbox.resolve(file.getFileName());
        lan.checkFile(copy);
        Files.delete(copy);
        return turn;
    }
}
