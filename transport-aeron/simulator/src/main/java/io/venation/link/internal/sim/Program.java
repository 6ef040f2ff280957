package io.venation.link.internal.sim;

import io.venation.link.internal.Environment;
import io.venation.link.internal.Trust;
import io.venation.link.internal.Turns;
import io.venation.link.internal.Worker;
import io.venation.link.internal.sim.disk.Mount;
import io.venation.link.internal.site.Caller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.AgentTerminationException;

/** A simulated process. Its threads take turns, and it can be killed within any of its disk operations. */
abstract class Program implements Trust, Turns {
    final LinkWorld world;
    final Host host;
    final Mount mount;
    final Path directory;
    final Environment env;

    /** Those that it has accepted. */
    final List<MemoryChannel> channels = new ArrayList<>();

    /** Those that it has opened. Its sinks run and close them. */
    final List<MemoryChannel> dialed = new ArrayList<>();

    /** The last line that the process has logged, or the error with which it has ended. */
    String lastWords = "";

    private final String name;
    private final List<Tasks> workers = new ArrayList<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private boolean isEnded;
    private boolean isBetweenTurns;

    private interface Action {
        int run() throws IOException;
    }

    private static final class Tasks implements Worker {
        private final Queue<Runnable> queue = new ArrayDeque<>();
        private long taskCount;

        @Override
        public void execute(final Runnable task) {
            taskCount++;
            queue.add(task);
        }

        @Override
        public long oldestTask() {
            return queue.isEmpty() ? NO_TASK : taskCount - queue.size();
        }

        @Override
        public void finish() {
            while (!queue.isEmpty()) {
                queue.remove().run();
            }
        }

        @Override
        public void close() {
            finish();
        }
    }

    Program(final LinkWorld world, final Host host, final String name) {
        this.world = world;
        this.host = host;
        this.name = host + " " + name;
        mount = host.disk.mount();
        directory = mount.path(Host.DIRECTORY);
        env = new Environment(
                world.kernels,
                host::nanoTime,
                host::timeMs,
                this::newWorker,
                this,
                null,
                this,
                null,
                () -> 0,
                world.hasSpareCores ? 1 : Environment.NEVER,
                UUID.randomUUID().getLeastSignificantBits());
    }

    @Override
    public long key(final String peer) {
        return world.hasKeys ? named(peer).map(site -> site.key).orElse(NO_KEY) : NO_KEY;
    }

    @Override
    public long ownKey() {
        return world.hasKeys ? host.key : NO_KEY;
    }

    @Override
    public boolean mayPromote(final String peer, final String stream) {
        return named(peer).map(site -> !site.isDrilled).orElse(!world.hasKeys);
    }

    /** A clone has the entry of the site whose name it has. */
    private Optional<Host> named(final String peer) {
        return world.machines.stream()
                .filter(site -> site.names.contains(peer))
                .findFirst()
                .filter(site -> site.name.equals(peer));
    }

    @Override
    public void wake() {} // each step of the process is a turn

    @Override
    public void standIn(final BooleanSupplier step) {
        if (isBetweenTurns && !mount.isKilled() && world.chance(50)) {
            final boolean _ = step.getAsBoolean(); // the next turn comes without a signal
        }
    }

    final Caller caller() {
        return new Caller(host.sockets.of(mount), env.clock(), env.epochClock());
    }

    /** Runs what another thread of the process does between two turns. */
    void betweenTurns() {}

    private Worker newWorker(final String purpose) {
        workers.add(new Tasks());
        return workers.getLast();
    }

    abstract void open() throws IOException;

    /** Runs one turn, and returns the work done. A negative result ends the process. */
    abstract int turn() throws IOException;

    /** Closes a resource at the end of the process, before the earlier ones. */
    final <T extends AutoCloseable> T own(final T resource) {
        resources.push(resource);
        return resource;
    }

    final void start() {
        world.programs.add(this);
        world.trace(name + " starts");
        if (host.killsNextProgram) {
            host.killsNextProgram = false;
            mount.killAfter(1 + world.random.nextInt(20));
        }
        guard(() -> {
            open();
            return 0;
        });
    }

    final int step() {
        return isEnded ? 0 : guard(this::turnOfThreads);
    }

    private int turnOfThreads() throws IOException {
        int work = 0;
        isBetweenTurns = true;
        betweenTurns();
        for (int i = 0; i < workers.size(); i++) {
            final Queue<Runnable> queue = workers.get(i).queue;
            if (!queue.isEmpty()) {
                work++;
                if (world.chance(50)) {
                    queue.remove().run();
                }
            }
        }
        isBetweenTurns = false;
        final int own = mount.isKilled() ? 0 : turn();
        return own < 0 ? own : own + work;
    }

    private int guard(final Action action) {
        int work = -1;
        try {
            work = action.run();
        } catch (final IOException | UncheckedIOException | AgentTerminationException e) {
            if (!mount.isKilled()) {
                log("error: " + e.getMessage());
            }
        }
        if (work < 0 || mount.isKilled()) {
            stop();
        }
        world.roles.observe(host);
        return Math.abs(work);
    }

    final void log(final String line) {
        if (!mount.isKilled()) {
            lastWords = line;
            if (!line.contains(" reported: ")) { // that is advice for the peer
                if (line.equals("this site can continue")) {
                    host.advice.removeIf(
                            former -> former.startsWith("this site cannot") && former.contains(Operator.FORCE_ALL));
                } else if (line.equals("the arbiter works again")) {
                    host.advice.removeIf(former -> former.contains("its record is from an earlier release"));
                }
                host.advice.add(line);
                world.siteAudit.onAdvice(host, line);
            }
            world.trace(name + ": " + line);
        }
    }

    final void kill() {
        mount.kill();
        stop();
    }

    /** Ends the process. Unless it is killed, it can finish its work. */
    final void stop() {
        if (isEnded) {
            return;
        }
        isEnded = true;
        isBetweenTurns = false;
        List.copyOf(channels).forEach(MemoryChannel::close);
        for (final AutoCloseable resource : resources) {
            try {
                resource.close();
            } catch (final IOException | UncheckedIOException e) {
                log("error: " + e.getMessage());
            } catch (final Exception e) {
                world.fail(e);
            }
        }
        world.trace(name + (mount.isKilled() ? " is killed" : " ends"));
        mount.kill();
        mount.bury();
        world.programs.remove(this);
        world.network.forget(this);
        world.roles.observe(host);
    }

    final boolean isEnded() {
        return isEnded;
    }

    @Override
    public final String toString() {
        return name;
    }
}
