package io.venation.cli.internal.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.internal.command.link.Etcd;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/**
 * Injects hundreds of faults into each scenario of {@code venation try}. Each scenario has a
 * method of its own, so that {@code .ci/long} can run it alone.
 */
@EnabledIfSystemProperty(named = "venation.try.seconds", matches = ".+")
@Timeout(value = 2, unit = TimeUnit.HOURS)
final class TryFaultsTest {
    private static final int FULL_SECONDS = 1200;

    /** A run that is shorter than {@link #FULL_SECONDS} needs its share of the faults. */
    private static void survive(final String scenario, final int fullCount) throws Exception {
        final String seconds = System.getProperty("venation.try.seconds");
        final int wantedCount = Math.max(1, Math.ceilDiv(fullCount * Integer.parseInt(seconds), FULL_SECONDS));
        for (int faultCount = 0; faultCount < wantedCount; ) {
            final CommandRun run =
                    Forked.withInput(new byte[0], "try", scenario, "--port", "0", "--seconds", seconds, "--json");
            System.out.print(run.out());
            assertEquals(0, run.exitCode(), run::toString);
            final Map<String, Object> result = JSON.std.mapFrom(run.out());
            assertEquals(true, result.get("ok"), run::toString);
            faultCount += (int) result.get("faults");
        }
    }

    @Test
    void shouldPassTryLink() throws Exception {
        final CommandRun run = Forked.withInput(new byte[0], "try", "link", "--port", "0", "--faults", "200", "--json");
        System.out.print(run.out());
        assertEquals(0, run.exitCode(), run::toString);
        assertEquals(200, JSON.std.mapFrom(run.out()).get("faults"), run::toString);
    }

    @Test
    void shouldPassTryLinkWithAnArbiter(@TempDir final Path folder) throws Exception {
        try (Etcd etcd = new Etcd(folder, false)) {
            final CommandRun run = Forked.withInput(
                    new byte[0], ("try link --port 0 --faults 200 --json --arbiter " + etcd.url()).split(" "));
            System.out.print(run.out());
            assertEquals(0, run.exitCode(), run::toString);
            assertEquals(200, JSON.std.mapFrom(run.out()).get("faults"), run::toString);
        }
    }

    @Test
    void shouldPassTryNodes() throws Exception {
        survive("nodes", 300);
    }

    @Test
    void shouldPassTryLedger() throws Exception {
        survive("ledger", 200);
    }

    @Test
    void shouldPassTryCut() throws Exception {
        survive("cut", 200);
    }

    @Test
    void shouldPassTryStrangers() throws Exception {
        survive("strangers", 200);
    }

    @Test
    void shouldPassTryBank() throws Exception {
        survive("bank", 200);
    }

    @Test
    void shouldPassTryNetwork() throws Exception {
        survive("network", 300);
    }
}
