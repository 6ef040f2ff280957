package io.venation.bench.internal.lan;

import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.bench.internal.wan.SiteKeys;
import io.venation.journal.JournalControl;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/** Lets a new {@code link sink} catch up with a journal that contains the file. */
final class LinkTransfer implements Transfer {
    private final Lan lan;
    private final Build build;
    private final long frameCount;
    private final String address;
    private final Command source;
    /** Of the sink's journal. It is null until the sink has created that journal. */
    private JournalControl control;

    LinkTransfer(final Lan lan, final Build build) throws IOException, InterruptedException {
        this.lan = lan;
        this.build = build;
        final Path journal = lan.newFolder().resolve(SiteKeys.STREAM);
        // A pipe instead of the file could leave frames partly filled.
        final List<String> write = new ArrayList<>(
                List.of("sh", "-c", "exec \"$@\" <\"$0\"", lan.file().toString()));
        write.addAll(build.venation("link", "write", journal.toString()));
        lan.line().start(Site.A, "link write", write).output();
        try (JournalControl written = JournalControl.open(journal)) {
            frameCount = written.durable();
        }
        address = lan.newAddress(Site.A);
        source = lan.serve(build, Site.A, "link", "source", journal.toString(), "--listen=" + address);
    }

    @Override
    public Turn turn() throws IOException, InterruptedException {
        final Path copy = lan.newFolder();
        final Meter meter = new Meter(lan, Map.of(Meter.SENDER, source));
        final Command sink = lan.start(build, Site.B, "link", "sink", address, copy.toString());
        meter.watch(Meter.RECEIVER, sink);
        final Turn turn;
        try {
            turn = meter.until(() -> isComplete(copy));
        } finally {
            CloseHelper.close(control);
            control = null;
        }
        sink.end();
        lan.checkOutput(build, "link", "read", copy.toString(), "--from=0");
        IoUtil.delete(copy.toFile(), false);
        return turn;
    }

    private boolean isComplete(final Path copy) throws IOException {
        if (control == null && Files.exists(copy.resolve("control"))) {
            try {
                control = JournalControl.open(copy);
            } catch (final StoreException e) {
                return false; // the sink is still writing the file
            }
        }
        return control != null && control.durable() >= frameCount;
    }
}
