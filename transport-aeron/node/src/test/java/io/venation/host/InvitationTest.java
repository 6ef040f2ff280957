package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.host.internal.runtime.InvitationSecrets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InvitationTest {
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final byte[] KEY = {1, 2, 3};

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 1_800_000, 3_599_999})
    void shouldBeValidForTheWholeTime(final long timeInHourMs) {
        final long endMs = 500_000 * HOUR_MS + timeInHourMs;
        final byte[] secret = InvitationSecrets.secret(KEY, endMs);
        assertTrue(InvitationSecrets.isValid(secret, KEY, endMs));
        assertFalse(InvitationSecrets.isValid(secret, KEY, endMs + HOUR_MS));
        assertFalse(InvitationSecrets.isValid(secret, new byte[] {1, 2, 4}, endMs));
    }
}
