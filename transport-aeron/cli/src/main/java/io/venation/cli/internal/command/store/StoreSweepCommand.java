package io.venation.cli.internal.command.store;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.frame.LatticeFrame;
import io.venation.graph.NodeVisitor;
import io.venation.graph.RootKind;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.RootWalk;
import io.venation.host.DistributedCAM;
import io.venation.host.NodeDirectory;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreView;
import io.venation.store.SweepResult;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;

/** Implements {@code venation store sweep}, the garbage collection of a store. */
@Command(
        name = "sweep",
        description = "Free the frames that are not reachable from any root.",
        footer = {"", "Example:", "  venation store sweep --store /srv/store"})
public final class StoreSweepCommand extends SingleStoreCommand {
    /** Describes the problem and its remedy. The directory of the store follows. */
    static final String LOST_ROOTS = "roots may have been lost with a damaged journal. Put the files again that"
            + " 'venation store ls' does not list, then confirm the roots: venation store verify --trust-roots --store ";

    @Override
    protected int run() throws IOException {
        if (isNetwork()) {
            return sweepNetwork();
        }
        if (NodeDirectory.isOfNetwork(directory().toAbsolutePath().normalize())) {
            throw new CommandFailure(directory() + ": nothing was freed, because these are frames of a network."
                    + " Start the node, then: venation store sweep --store HOST:PORT");
        }
        final Suite suite = suite();
        final SweepResult result;
        try (MappedFrameStore store = open()) {
            if (store.mayLackRoots()) {
                throw new CommandFailure(directory() + ": nothing was freed, because " + LOST_ROOTS + directory());
            }
            result = store.sweep((view, reached) -> visit(view, suite, reached));
        }
        if (json()) {
            record Report(long kept, long freed) {}
            console().line(Json.of(new Report(result.kept(), result.freed())));
        } else {
            console()
                    .line(String.format(
                            Locale.ROOT,
                            "%s freed (%s), %,d kept",
                            Amount.frames(result.freed()),
                            Amount.of(result.freed() * LatticeFrame.LENGTH),
                            result.kept()));
        }
        return VenationMain.EXIT_OK;
    }

    private int sweepNetwork() throws IOException {
        final long kept;
        try (DistributedCAM store = connect()) {
            kept = store.sweep();
        }
        if (json()) {
            console().line(Json.of(Map.of("kept", kept)));
        } else {
            console().line(String.format(Locale.ROOT, "%,d frames kept. The nodes free the others now", kept));
        }
        return VenationMain.EXIT_OK;
    }

    /**
     * Visits all reachable frames. Fails if a node is damaged or of an unknown kind, because the sweep would free the
     * frames below it.
     */
    private void visit(final StoreView store, final Suite suite, final LongConsumer reached) {
        final RootWalk walk = new RootWalk(store, kernels(), suite.digestAlgorithm());
        for (final Digest root : store.roots().keySet()) {
            final Optional<RootKind> kind = walk.walkNodes(root, new NodeVisitor() {
                @Override
                public void onNode(final long digest, final long frame, final FrameReference node) {
                    Signals.require();
                    reached.accept(digest);
                }

                @Override
                public void onChunk(final long digest, final int length) {
                    reached.accept(digest);
                }

                @Override
                public void onDamage(final Digest digest, final FrameFault fault) {
                    throw new CommandFailure("frame " + digest + ": " + fault.sentence()
                            + ". Nothing was freed, because the frames below it are unknown. Repair it with"
                            + " 'venation store verify --repair-from SOURCE'. Without a source, run 'venation store verify',"
                            + " and then store its files again. Or unpin root "
                            + root + " with 'venation store rm'");
                }
            });
            if (kind.equals(Optional.of(RootKind.FRAME))) {
                throw new CommandFailure("root " + root
                        + ": not a node of a known kind. Nothing was freed, because the frames"
                        + " below it are unknown. Unpin it: venation store rm --store " + directory() + " " + root);
            }
        }
    }
}
