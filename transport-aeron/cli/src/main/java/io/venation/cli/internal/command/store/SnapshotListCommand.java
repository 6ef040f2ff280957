package io.venation.cli.internal.command.store;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.OmissionReport.Omissions;
import io.venation.object.DirectoryReader;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.Snapshots;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;

/** Implements {@code venation snapshot list}. */
@Command(
        name = "list",
        description = "List the snapshots of a store, oldest first: digest, time and name.",
        footer = {"", "Example:", "  venation snapshot list --store /srv/store"})
public final class SnapshotListCommand extends SingleStoreCommand {
    @Override
    protected int run() throws IOException {
        return read((store, suite) -> {
            final DirectoryReader reader = DirectoryReader.verifying(store, kernels(), suite.digestAlgorithm());
            for (final Snapshot snapshot : new Snapshots(store, kernels(), suite.digestAlgorithm()).list()) {
                print(snapshot, Snapshots.missingCount(reader, snapshot));
            }
            return VenationMain.EXIT_OK;
        });
    }

    private void print(final Snapshot snapshot, final long missingCount) {
        if (json()) {
            console().line(Json.merged(snapshot, Omissions.of(missingCount)));
        } else {
            final String note =
                    missingCount == 0 ? "" : " (incomplete: lacks " + Amount.count(missingCount, "entry") + ")";
            console()
                    .line(Terminal.digest(console(), snapshot.digest()) + " "
                            + snapshot.created().truncatedTo(ChronoUnit.SECONDS) + " " + snapshot.name() + note);
        }
    }
}
