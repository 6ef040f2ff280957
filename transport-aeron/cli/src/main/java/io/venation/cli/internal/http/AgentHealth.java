package io.venation.cli.internal.http;

import io.venation.link.internal.SiteView;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/** Runs the agent of a link, and tells other threads why it is not live or not ready. A hanging disk can stop the agent. */
final class AgentHealth implements Agent {
    private static final long READY_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LIVE_NS = TimeUnit.SECONDS.toNanos(60);

    /** A single error of a disk must not cause a restart. */
    private static final long ERROR_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long VIEW_NS = TimeUnit.MILLISECONDS.toNanos(400);

    private record Problems(String live, String ready) {}

    private final Agent agent;
    private final Supplier<SiteView> site;
    private final NanoClock clock;
    private final Readiness readiness;
    private final AtomicLong turnNs;
    private long viewNs;
    private volatile Problems problems;
    private volatile boolean isClosed;

    /** The site is null for a source or a sink, whose health depends only on its turns. */
    AgentHealth(final Agent agent, final Supplier<SiteView> site, final NanoClock clock) {
        this.agent = agent;
        this.site = site;
        this.clock = clock;
        viewNs = clock.nanoTime();
        turnNs = new AtomicLong(viewNs);
        readiness = new Readiness(viewNs);
        problems = new Problems("", site == null ? "" : Readiness.STARTING);
    }

    /** Returns an empty text if the link is ready. */
    String readyProblem() {
        return isClosed ? "the link ends" : problem(READY_NS, problems.ready());
    }

    /** Returns an empty text if the link is live. */
    String liveProblem() {
        return problem(LIVE_NS, problems.live());
    }

    private String problem(final long patienceNs, final String known) {
        return clock.nanoTime() - turnNs.get() < patienceNs ? known : "the link hangs";
    }

    private static String diskProblem(final SiteView view, final long patienceNs) {
        if (!view.diskError().isEmpty() && view.diskAwaitedNs() >= ERROR_NS) {
            return "a disk fails: " + view.diskError();
        }
        return view.diskAwaitedNs() < patienceNs ? "" : "a disk hangs";
    }

    @Override
    public void onStart() {
        agent.onStart();
    }

    @Override
    public int doWork() throws Exception {
        // First, because a dead disk can fail each turn.
        if (site != null && clock.nanoTime() - viewNs >= VIEW_NS) {
            viewNs = clock.nanoTime();
            final SiteView view = site.get();
            final String lag = readiness.update(view, viewNs);
            final String disk = diskProblem(view, READY_NS);
            problems = new Problems(diskProblem(view, LIVE_NS), disk.isEmpty() ? lag : disk);
        }
        final int work = agent.doWork();
        turnNs.lazySet(clock.nanoTime());
        return work;
    }

    @Override
    public void onClose() {
        isClosed = true;
        agent.onClose();
    }

    @Override
    public String roleName() {
        return agent.roleName();
    }
}
