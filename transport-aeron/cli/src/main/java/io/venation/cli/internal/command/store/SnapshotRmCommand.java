package io.venation.cli.internal.command.store;

import io.venation.cli.internal.option.StoredPath;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code venation snapshot rm}. */
@Command(
        name = "rm",
        description = "Remove snapshots. `venation store sweep` then frees the frames that no other root needs.",
        footer = {"", "Example:", "  venation snapshot rm monday --store /srv/store"})
public final class SnapshotRmCommand extends SingleStoreCommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "SNAPSHOT",
            description = "Snapshots to remove. Each is " + StoredPath.OBJECT + ".")
    private List<String> snapshots;

    @Override
    protected int run() throws IOException {
        return StoreRmCommand.unpin(this, snapshots, true);
    }
}
