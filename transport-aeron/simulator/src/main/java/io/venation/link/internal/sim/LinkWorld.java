package io.venation.link.internal.sim;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Contains the time, the sites and the processes of one run. One thread. */
final class LinkWorld implements AutoCloseable {
    private static final int BUSY_STEP_MS = 16;
    private static final int IDLE_STEP_MS = 100;

    final SplittableRandom random;
    final FrameKernels kernels = Kernels.select();

    /** The sites that belong to the link now. */
    final List<Host> hosts = new ArrayList<>();

    /** Also contains the retired sites and the clones. */
    final List<Host> machines = new ArrayList<>();

    final List<Program> programs = new ArrayList<>();
    final Network network = new Network(this);
    final Messages messages = new Messages();
    final Audit audit = new Audit(this);
    final Roles roles = new Roles(this);
    final SiteAudit siteAudit = new SiteAudit(this);
    final ConsumerAudit consumerAudit = new ConsumerAudit(this);

    final SetAudit setAudit = new SetAudit(this);
    final GroupAudit groupAudit = new GroupAudit(this);
    final AloneAudit aloneAudit = new AloneAudit(this);
    final SecondStream secondStream = new SecondStream(this);

    /** Null unless the services fail over by themselves. */
    final SimulatedArbiter arbiter;

    /** Makes the choices of the {@link Fleet}, so that they change no other run. */
    final SplittableRandom plan;

    /** Whether the run has faults that the {@link Fleet} causes. */
    final boolean isOperated;

    final boolean hasKeys;

    /** Whether the sites run {@code link run}, or else {@code link source} and {@code link sink}. */
    final boolean hasService;

    /** Whether the retention of each site waits for the local consumer. */
    final boolean holds;

    /** Whether the third site follows the second, and not the original. */
    boolean isChain;

    /** Whether writers can compress. */
    final boolean compresses;

    /** Makes the choices of compression, so that they change no other run. */
    final SplittableRandom blockRandom;

    /** Whether the sinks verify and append in their workers. */
    final boolean hasSpareCores;

    /** The clients whose batches the writers append. If there are none, the writers offer single messages. */
    final List<Producer> producers = new ArrayList<>();

    private final Set<LinkFault> faults = EnumSet.noneOf(LinkFault.class);
    private final Consumer<String> trace;
    private long nowMs;
    private String failure;

    LinkWorld(final long seed, final Set<LinkFault> possible, final Consumer<String> trace) {
        this.trace = trace;
        random = new SplittableRandom(seed);
        blockRandom = new SplittableRandom(seed + 5_000);
        compresses = blockRandom.nextInt(3) == 0;
        hasSpareCores = new SplittableRandom(seed + 135_000).nextInt(3) == 0;
        if (new SplittableRandom(seed + 93_000).nextInt(5) == 0) {
            LongStream.range(0, 3).forEach(id -> producers.add(new Producer(this, id)));
        }
        plan = new SplittableRandom(seed + 211_000);
        final SplittableRandom habits = new SplittableRandom(seed + 307_000);
        final boolean mayOperate = plans(60);
        for (final LinkFault kind : LinkFault.values()) {
            final int percent = switch (kind) {
                case ROLLBACK -> 10;
                case RETENTION, CLONES -> 25;
                case PERMISSIONS, ONE_WAY -> 35;
                case FAILOVER, DAMAGE -> 70;
                case ARBITER -> 30;
                case TOGETHER, ALONE -> 15;
                case LOST_RECORD, DEAD_DISK, OLD_RECORD, SECOND_ARBITER -> 20;
                case FORMER_RECORD -> 40;
                default -> 50;
            };
            final boolean isDrawn = kind.isHabit()
                    ? habits.nextInt(100) < percent
                    : kind.isOperation() ? plans(percent) && mayOperate : chance(percent);
            if (isDrawn && possible.contains(kind)) {
                faults.add(kind);
            }
        }
        faults.removeAll(
                has(LinkFault.ARBITER)
                        ? EnumSet.of(LinkFault.TOGETHER)
                        : EnumSet.of(
                                LinkFault.LOST_RECORD,
                                LinkFault.DEAD_DISK,
                                LinkFault.OLD_RECORD,
                                LinkFault.SECOND_ARBITER,
                                LinkFault.FORMER_RECORD));
        final boolean isTogether = has(LinkFault.ARBITER) || has(LinkFault.TOGETHER);
        if (!isTogether) {
            faults.remove(LinkFault.SECOND_STREAM);
        } else { // that needs sites that all know and trust each other
            faults.removeAll(EnumSet.of(
                    LinkFault.SITES, LinkFault.CLONES, LinkFault.PERMISSIONS, LinkFault.PEERS, LinkFault.COMMANDS));
        }
        isOperated = faults.stream().anyMatch(LinkFault::isOperation);
        if (plans(30) && isOperated && possible.contains(LinkFault.RETENTION)) {
            faults.add(LinkFault.RETENTION);
        }
        final int shape = Math.max(random.nextInt(4), plans(50) && isOperated ? 2 : 0);
        isChain = shape == 3 && !isTogether;
        hasService = chance(50) || isOperated || isTogether;
        arbiter = has(LinkFault.ARBITER) ? new SimulatedArbiter(this) : null;
        holds = chance(50) && has(LinkFault.RETENTION);
        while (hosts.size() < (shape < 2 ? 2 : 3)) {
            hosts.add(newMachine());
        }
        hosts.getFirst().creates = true;
        hosts.getLast().isDrilled = hasService && shape == 2 && chance(30) && !isTogether;
        if (has(LinkFault.PERMISSIONS) && shape >= 2) {
            hosts.get(1 + plan.nextInt(2)).isDrilled = true;
        }
        final List<Host> readOnly =
                hosts.stream().filter(host -> host.isDrilled).toList();
        hasKeys = isOperated && (plans(30) || has(LinkFault.PERMISSIONS) || !readOnly.isEmpty());
        trace(hosts.size() + " sites" + (isChain ? " in a chain" : "") + (hasService ? " with services" : "")
                + (hasKeys ? " and keys" : "") + (readOnly.isEmpty() ? "" : ", read-only " + readOnly)
                + (compresses ? ", compressed" : "")
                + (producers.isEmpty() ? "" : ", with producers") + ", "
                + faults);
    }

    boolean has(final LinkFault kind) {
        return faults.contains(kind);
    }

    Host newMachine() {
        // The audit of a promotion searches its output for these addresses.
        machines.add(new Host(this, (isOperated ? "site-" : "") + (char) ('a' + machines.size())));
        return machines.getLast();
    }

    /** Returns the addresses to which a service connects. */
    List<Host> listed(final Host host) {
        return Stream.concat(
                        peers(host).stream().filter(peer -> !host.unlisted.contains(peer)), host.alsoListed.stream())
                .toList();
    }

    /** Returns the sites in a complete list of peers. */
    List<Host> peers(final Host host) {
        return hosts.stream()
                .filter(other ->
                        !other.equals(host) && (!isChain || Math.abs(hosts.indexOf(other) - hosts.indexOf(host)) == 1))
                .toList();
    }

    boolean plans(final int percent) {
        return plan.nextInt(100) < percent;
    }

    long nowMs() {
        return nowMs;
    }

    boolean chance(final int percent) {
        return random.nextInt(100) < percent;
    }

    <T> T any(final List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns a random time in the future, with a mean distance. */
    long soon(final int meanMs) {
        return nowMs + 1 + random.nextInt(2 * meanMs);
    }

    /** Gives most processes a turn, in a random order, and advances the time. */
    void step() {
        if (arbiter != null) {
            arbiter.step();
        }
        final List<Program> order = new ArrayList<>(programs);
        Collections.shuffle(order, random);
        int work = 0;
        for (final Program program : order) {
            work += failure == null && chance(90) ? program.step() : 0;
        }
        nowMs += 1 + random.nextInt(work > 0 ? BUSY_STEP_MS : IDLE_STEP_MS);
    }

    void trace(final String event) {
        if (trace != null && failure == null) {
            trace.accept(String.format(Locale.ROOT, "%,8d ms  %s", nowMs, event));
        }
    }

    /** Ends the run after this step. An exception would not pass the code under test. */
    void fail(final String problem) {
        trace("FAILURE: " + problem);
        if (failure == null) {
            failure = String.format(Locale.ROOT, "after %,d ms: %s", nowMs, problem);
        }
    }

    void fail(final Throwable error) {
        Arrays.stream(error.getStackTrace()).limit(12).forEach(frame -> trace("    at " + frame));
        fail("unexpected " + error);
    }

    String failure() {
        return failure;
    }

    @Override
    public void close() {
        failure = "ended";
        List.copyOf(programs).forEach(Program::kill);
        machines.forEach(host -> host.disk.close());
    }
}
