package io.venation.cli.internal.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.link.internal.SiteView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;

/** Tests the answers of {@code /live} and {@code /ready} with a clock that the test moves. */
final class AgentHealthTest {
    private final CachedNanoClock clock = new CachedNanoClock();
    private final Agent agent = new Agent() {
        @Override
        public int doWork() {
            return 7;
        }

        @Override
        public String roleName() {
            return "link";
        }
    };

    private SiteView view;
    private AgentHealth health;

    private void assertHealth(final String live, final String ready) {
        assertEquals(List.of(live, ready), List.of(health.liveProblem(), health.readyProblem()));
    }

    private void turn(final int awaitedSeconds, final String error) throws Exception {
        view = new SiteView(
                TimeUnit.SECONDS.toNanos(awaitedSeconds), error, Map.of(), List.of(), SiteView.Membership.COMPLETE);
        clock.advance(TimeUnit.SECONDS.toNanos(1));
        health.doWork();
    }

    @Test
    void shouldFollowAnAgentThatHangsRecoversAndEnds() throws Exception {
        health = new AgentHealth(agent, null, clock);
        assertHealth("", "");
        clock.advance(TimeUnit.SECONDS.toNanos(5));
        assertHealth("", "the link hangs");
        clock.advance(TimeUnit.SECONDS.toNanos(55));
        assertHealth("the link hangs", "the link hangs");
        assertEquals(7, health.doWork());
        assertHealth("", "");
        health.onClose();
        assertHealth("", "the link ends");
    }

    @Test
    void shouldOutlastAShortFaultOfADiskButNoLongOne() throws Exception {
        health = new AgentHealth(agent, () -> view, clock);
        assertHealth("", Readiness.STARTING);
        turn(0, "");
        turn(2, "Input/output error");
        assertHealth("", "");
        turn(3, "Input/output error");
        assertHealth("a disk fails: Input/output error", "a disk fails: Input/output error");
        turn(4, "");
        assertHealth("", "");
        turn(59, "");
        assertHealth("", "a disk hangs");
        turn(60, "");
        assertHealth("a disk hangs", "a disk hangs");
    }
}
