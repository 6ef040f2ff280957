package io.venation.cli.internal.trial;

import io.venation.cli.VenationMain;
import io.venation.host.internal.Equivocation;
import io.venation.sim.internal.consensus.LyingHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Entry point of the nodes of {@code venation try}. Unlike other nodes, they can equivocate. */
final class TriedNodeMain {
    private TriedNodeMain() {}

    /** Takes the file whose existence lets the node equivocate, and then the arguments of {@code venation}. */
    public static void main(final String[] args) {
        Equivocation.enable(LyingHost.whenever(() -> Files.exists(Path.of(args[0]))));
        VenationMain.main(Arrays.copyOfRange(args, 1, args.length));
    }
}
