package io.venation.cli.internal.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;

/** Tests the answers of {@code /live} and {@code /ready} with a clock that the test moves. */
final class AgentHealthTest {
    private final CachedNanoClock clock = new CachedNanoClock();
    private final AgentHealth health = new AgentHealth(
            new Agent() {
                @Override
                public int doWork() {
                    return 7;
                }

                @Override
                public String roleName() {
                    return "link";
                }
            },
            clock);

    private void assertHealth(final boolean isLive, final boolean isReady) {
        assertEquals(List.of(isLive, isReady), List.of(health.isLive(), health.isReady()));
    }

    @Test
    void shouldFollowAnAgentThatHangsRecoversAndEnds() throws Exception {
        assertHealth(true, true);
        clock.advance(TimeUnit.SECONDS.toNanos(5));
        assertHealth(true, false);
        clock.advance(TimeUnit.SECONDS.toNanos(55));
        assertHealth(false, false);
        assertEquals(7, health.doWork());
        assertHealth(true, true);
        health.onClose();
        assertHealth(true, false);
    }
}
