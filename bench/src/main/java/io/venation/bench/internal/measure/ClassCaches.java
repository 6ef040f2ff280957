package io.venation.bench.internal.measure;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Interruption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** After a build, the first command of a launcher creates a cache in the background, which would take a core from a benchmark. */
public final class ClassCaches {
    private static final int QUIET_LIMIT_SECONDS = 60;
    private static final double QUIET_CORES = 0.5;

    private ClassCaches() {}

    /** Lets launchers create their caches, and waits for an idle machine. Warns if it stays busy. */
    public static void await(final Console console, final List<Path> launchers)
            throws IOException, InterruptedException {
        for (final Path launcher : launchers) {
            Machine.run(launcher.toString(), "send", "--help");
        }
        for (int second = 0; second < QUIET_LIMIT_SECONDS; second++) {
            Interruption.require();
            final Machine.Load load = new Machine.Load();
            TimeUnit.SECONDS.sleep(1);
            if (load.foreign() * Runtime.getRuntime().availableProcessors() < QUIET_CORES) {
                return;
            }
        }
        console.error("other programs use the processors, which lowers the rates. Stop them, and repeat the run");
    }
}
