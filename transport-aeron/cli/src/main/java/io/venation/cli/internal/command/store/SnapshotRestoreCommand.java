package io.venation.cli.internal.command.store;

import picocli.CommandLine.Command;

/** Implements {@code venation snapshot restore}, which is {@code venation store get} under a second name. */
@Command(
        name = "restore",
        description = "Write the files of a snapshot to TARGET, and verify every frame.",
        footer = {"", "Example:", "  venation snapshot restore monday /tmp/monday --store /srv/store"})
public final class SnapshotRestoreCommand extends StoreGetCommand {}
