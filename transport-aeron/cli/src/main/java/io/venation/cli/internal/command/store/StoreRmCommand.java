package io.venation.cli.internal.command.store;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Json;
import io.venation.receipt.Digest;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.Snapshots;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code venation store rm}. */
@Command(
        name = "rm",
        description = "Unpin roots. `venation store sweep` then frees the frames that no other root needs.",
        footer = {"", "Example:", "  venation store rm monday 4f0c2a91 --store /srv/store"})
public final class StoreRmCommand extends SingleStoreCommand {
    @Parameters(arity = "1..*", paramLabel = "ROOT", description = "Roots to unpin. Each is " + StoredPath.OBJECT + ".")
    private List<String> roots;

    @Override
    protected int run() throws IOException {
        return unpin(this, roots, false);
    }

    /** Unpins roots, or nothing if one of the texts is not a root, or not a snapshot if only these are allowed. */
    static int unpin(final SingleStoreCommand command, final List<String> texts, final boolean isSnapshot)
            throws IOException {
        record Report(int removed, int roots) {}
        final Report report;
        try (RootedStore store = command.openRoots();
                Arena arena = Arena.ofConfined()) {
            final Snapshots snapshots =
                    new Snapshots(store, command.kernels(), command.suite().digestAlgorithm());
            final Collection<Digest> removable = isSnapshot
                    ? store.names()
                            .map(Map::values)
                            .orElseGet(() -> snapshots.list().stream()
                                    .map(Snapshot::digest)
                                    .toList())
                    : store.roots().keySet();
            final Set<Digest> found = new LinkedHashSet<>();
            for (final String text : texts) {
                final Digest root = snapshots.findRoot(text);
                if (!removable.contains(root)) {
                    throw new CommandFailure(text + ": is not a " + (isSnapshot ? "snapshot" : "root")
                            + " of this store. List them: venation " + (isSnapshot ? "snapshot list" : "store ls")
                            + " --store " + command.location());
                }
                found.add(root);
            }
            for (final Digest root : found) {
                final long digest = StoredPath.write(root, arena);
                while (store.unpin(digest) && !command.isNetwork()) {
                    // a root can be pinned several times; in a network, the other pins belong to other users
                }
            }
            report = new Report(found.size(), store.roots().size());
        }
        if (command.json()) {
            command.console().line(Json.of(report));
        }
        return VenationMain.EXIT_OK;
    }
}
