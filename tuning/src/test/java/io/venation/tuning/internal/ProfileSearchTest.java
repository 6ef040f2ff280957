package io.venation.tuning.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.tuning.Profile;
import io.venation.tuning.Profile.Key;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Test;

/** Searches on model machines, whose speed is a function of the profile, in virtual time. */
final class ProfileSearchTest {
    private static final long SECOND = 1_000_000_000;
    private static final Profile DEFAULT = Profile.named("default");
    private static final Map<Key, List<String>> CHOICES =
            new TreeMap<>(Map.of(Key.IPC_TERM, List.of("1m", "4m", "16m"), Key.BATCH, List.of("4", "8", "16")));

    private long nowNs;

    private ProfileSearch.Result search(final long overheadNs, final ToDoubleFunction<Profile> speed)
            throws IOException {
        nowNs = 0;
        final ProfileSearch.Meter meter = (profile, durationNs) -> {
            nowNs += durationNs + overheadNs;
            return speed.applyAsDouble(profile);
        };
        return new ProfileSearch(meter, () -> nowNs, 100 * SECOND).run(DEFAULT, CHOICES, line -> {});
    }

    @Test
    void shouldFindTheFastestValuesInTime() throws IOException {
        final ProfileSearch.Result result = search(
                SECOND / 2, profile -> (profile.ipcTermLength() == 4 << 20 ? 3 : 2) * (profile.batch() == 8 ? 1.1 : 1));
        assertEquals(4 << 20, result.profile().ipcTermLength());
        assertEquals(8, result.profile().batch());
        assertEquals("This profile has 1.65 (1.65 to 1.65) times the speed of the default.", result.summary());
        assertEquals(
                "16m has 2.00 (2.00 to 2.00) GB/s; 1m x 1.00 (1.00 to 1.00); 4m x 1.50 (1.50 to 1.50)",
                result.reasons().get(Key.IPC_TERM));
        assertTrue(nowNs > 90 * SECOND && nowNs <= 100 * SECOND, nowNs + " ns");
    }

    @Test
    void shouldKeepTheDefaultIfAGainDoesNotLast() throws IOException {
        final ProfileSearch.Result result =
                search(0, profile -> profile.batch() != 4 ? 1 : nowNs < 60 * SECOND ? 2 : 0.9);
        assertSame(DEFAULT, result.profile());
        assertTrue(result.summary().startsWith("The best values had only 0.90"), result.summary());
    }

    @Test
    void shouldRarelyFollowNoise() throws IOException {
        final SplittableRandom random = new SplittableRandom(12_288);
        int changedCount = 0;
        for (int i = 0; i < 200; i++) {
            changedCount += search(0, profile -> random.nextDouble(0.7, 1.3)).profile() == DEFAULT ? 0 : 1;
        }
        assertTrue(changedCount <= 200 / 16, changedCount + " of 200");
    }

    @Test
    void shouldEndInTimeOnASlowMachine() throws IOException {
        final ProfileSearch.Result result = search(6 * SECOND, profile -> profile.ipcTermLength() == 4 << 20 ? 3 : 2);
        assertSame(DEFAULT, result.profile());
        assertEquals("not measured, because the time was over", result.reasons().get(Key.BATCH));
        assertTrue(nowNs <= 100 * SECOND, nowNs + " ns");
        final String summary = search(6 * SECOND, profile -> 2).summary();
        assertTrue(summary.startsWith("There was no time"), summary);
    }
}
