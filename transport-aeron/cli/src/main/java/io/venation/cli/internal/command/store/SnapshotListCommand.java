package io.venation.cli.internal.command.store;

import io.venation.cli.Json;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.object.DirectoryReader;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.Snapshots;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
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
            final Map<String, Object> fields = fields(snapshot);
            fields.putAll(OmissionReport.fields(missingCount));
            console().line(Json.of(fields));
        } else {
            final String note =
                    missingCount == 0 ? "" : " (incomplete: lacks " + OmissionReport.count(missingCount) + ")";
            console()
                    .line(Terminal.digest(console(), snapshot.digest()) + " "
                            + snapshot.created().truncatedTo(ChronoUnit.SECONDS) + " " + snapshot.name() + note);
        }
    }

    static Map<String, Object> fields(final Snapshot snapshot) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("digest", snapshot.digest().toString());
        fields.put("address", snapshot.digest().toString()); // deprecated
        fields.put("name", snapshot.name());
        fields.put("root", snapshot.root().toString());
        fields.put("kind", snapshot.kind().name().toLowerCase(Locale.ROOT));
        fields.put("length", snapshot.length());
        fields.put("sequence", snapshot.sequence());
        fields.put("created", snapshot.created().toString());
        return fields;
    }
}
