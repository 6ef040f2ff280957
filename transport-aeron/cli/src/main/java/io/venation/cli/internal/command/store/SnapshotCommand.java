package io.venation.cli.internal.command.store;

import io.venation.cli.internal.option.DefaultStore;
import io.venation.cli.internal.process.CommandGroup;
import picocli.CommandLine.Command;

/** Implements {@code venation snapshot}, which contains the commands for snapshots. */
@Command(
        name = "snapshot",
        description = "Create, list, compare and restore snapshots, and copy stores.",
        subcommands = {
            SnapshotCreateCommand.class,
            SnapshotListCommand.class,
            SnapshotDiffCommand.class,
            SnapshotRestoreCommand.class,
            SnapshotSyncCommand.class,
            SnapshotRmCommand.class
        },
        footer = {
            "",
            "If the variable " + DefaultStore.VARIABLE + " contains the directory of a store, omit --store.",
            "",
            "Examples:",
            "  venation snapshot create monday docs --store /srv/store",
            "  venation snapshot restore monday /tmp/monday --store /srv/store"
        })
public final class SnapshotCommand extends CommandGroup {
    /** Creates the command for {@code ServiceLoader}. */
    public SnapshotCommand() {}
}
