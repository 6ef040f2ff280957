package io.venation.bench.internal.lan;

import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.frame.LatticeFrame;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;

/** Runs a stream between two new {@link StreamProcess}es. They end after each turn, because an idle driver takes processor time. */
record StreamTransfer(Lan lan, Build build, StreamProcess.Kind kind) implements Transfer {
    private static final int WARM_UP_DIVISOR = 4;

    @Override
    public Turn turn() throws IOException, InterruptedException {
        final String address = lan.newAddress(Site.B);
        final Command sender = start(Site.A, Meter.SENDER, address);
        final Command receiver = start(Site.B, Meter.RECEIVER, address);
        sender.awaitOutput();
        receiver.awaitOutput();
        sender.tell(Files.readString(receiver.out()).strip());
        receiver.tell(Files.readString(sender.out()).strip());
        final long count = Math.ceilDiv(lan.byteCount(), LatticeFrame.LENGTH);
        final long warmUpCount = count / WARM_UP_DIVISOR;
        moveUpTo(warmUpCount, sender, receiver);
        final Turn turn = moveUpTo(warmUpCount + count, sender, receiver);
        sender.end();
        receiver.end();
        return turn;
    }

    private Command start(final Site site, final String end, final String address) throws IOException {
        return lan.line()
                .start(
                        site,
                        "the " + end + " of a stream",
                        build.embedding(StreamProcess.class, kind.name(), end, address));
    }

    private Turn moveUpTo(final long count, final Command sender, final Command receiver)
            throws IOException, InterruptedException {
        final Meter meter = new Meter(lan, Map.of(Meter.SENDER, sender, Meter.RECEIVER, receiver));
        receiver.tell(Long.toString(count));
        sender.tell(Long.toString(count));
        final String answer = "\n" + count + "\n";
        return meter.until(() -> Files.readString(receiver.out()).endsWith(answer));
    }
}
