package io.venation.link.internal.aeron;

import io.venation.aeron.EmbeddedDriver;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Turns;
import io.venation.security.KeyDirectory;
import io.venation.session.SessionContext;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.agrona.concurrent.SystemEpochClock;

/** Creates the environment of a link that runs on real threads and clocks. */
public final class Threads {
    /** The driver and the thread of the link need two of them. */
    private static final int LEAST_CORE_COUNT = 4;

    /** A shorter run would wait longer for a worker than the work takes. */
    private static final int HAND_OVER_COUNT = 4;

    private Threads() {}

    /** Returns the environment of the thread that uses a context. */
    public static Environment environment(
            final SessionContext context, final Turns turns, final Supplier<List<String>> group) {
        final KeyDirectory keys =
                context.nodes() == null ? null : context.nodes().keys();
        return new Environment(
                context.kernels(),
                context.clock(),
                SystemEpochClock.INSTANCE,
                WorkerThread::new,
                turns,
                keys,
                new KeyTrust(keys, group),
                context.totals(),
                () -> EmbeddedDriver.refusedDatagrams(context.aeron()),
                Runtime.getRuntime().availableProcessors() < LEAST_CORE_COUNT ? Environment.NEVER : HAND_OVER_COUNT,
                UUID.randomUUID().getLeastSignificantBits());
    }
}
