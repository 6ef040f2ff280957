package io.venation.link.internal.sim;

import io.venation.journal.Retention;
import io.venation.journal.internal.control.ControlSignal;
import io.venation.link.internal.sim.disk.Mount;
import io.venation.link.internal.sim.disk.SimulatedDisk;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The machine of one site, with its disk and its clocks. */
final class Host {
    static final String STREAM = "orders";
    static final String DIRECTORY = "/" + STREAM;

    static final int SEGMENT_FRAMES = 8;

    private static final long START_MS = 1_800_000_000_000L;
    static final Retention SHORT_RETENTION = new Retention(10_000, Long.MAX_VALUE);

    final String address;
    final SimulatedDisk disk;

    final Holdings holdings;
    final MemorySockets sockets = new MemorySockets();

    /** Its option {@code --name}, and with keys the name under which all sites trust it. */
    String name;

    /** The present name and the earlier ones. */
    final Set<String> names = new HashSet<>();

    long key;
    Retention retention;

    /** The sites that its list of peers lacks. */
    final Set<Host> unlisted = new HashSet<>();

    /** Needless entries in that list: its own address, and retired sites. */
    final Set<Host> alsoListed = new LinkedHashSet<>();

    /** False if its service only connects to its peers. */
    boolean listens = true;

    /** Its service does not start before this time. */
    long downUntilMs;

    /** Until this time, the users let a writer here wait for its acknowledgements. */
    long patientUntilMs;

    /** Whether its service has the option {@code --restart} before an error recommends it. */
    boolean restarts;

    /** Whether it has joined a stream that existed. */
    boolean isLate;

    /** The lines that its processes have logged since the operator has last acted on them. */
    final Set<String> advice = new LinkedHashSet<>();

    /** Whether the other sites do not permit it to promote the stream. */
    boolean isDrilled;

    /** Whether its service has the option {@code --create}. */
    boolean creates;

    /** Whether the control file can be older than the segments. */
    boolean hasLostPower;

    /**
     * The end of frames that were damaged before their force. Until the state has it, a loss of power spares the control file, because the
     * guarantees exclude the loss of both.
     */
    long unrecordedEnd;

    /** When its file system has died; {@link Long#MAX_VALUE} while it works. */
    long diskDiedMs = Long.MAX_VALUE;

    long clockErrorMs;

    /** Whether the next process is killed within its first disk operations. */
    boolean killsNextProgram;

    /** Keeps them reachable. Otherwise the garbage collector would decide whether a process inherits those of an earlier one. */
    private final Set<ControlSignal> signals = new HashSet<>();

    private final LinkWorld world;
    private Mount observer;
    private long bootMs = -1_000;

    Host(final LinkWorld world, final String address) {
        this.world = world;
        this.address = address;
        rename(address);
        key = world.plan.nextLong(1, Long.MAX_VALUE);
        restarts = world.isOperated && world.plans(40);
        disk = new SimulatedDisk(world.random.split(), this::timeMs);
        disk.hashKeysWith(Long.hashCode(key));
        holdings = new Holdings(this, world);
        disk.beforeDeletion(file -> world.audit.onDeletion(this, file));
        disk.beforeMapping(fileKey -> signals.add(ControlSignal.of(fileKey)));
        observer = disk.mount();
        final Retention limited = world.chance(50)
                ? new Retention(world.random.nextLong(20_000, 100_000), Long.MAX_VALUE)
                : new Retention(Long.MAX_VALUE, world.random.nextLong(2_000, 15_000));
        final boolean isLimited = world.chance(70) && world.has(LinkFault.RETENTION);
        retention = !isLimited ? Retention.ALL : world.isOperated && world.plans(40) ? SHORT_RETENTION : limited;
    }

    void rename(final String next) {
        name = next;
        names.add(next);
    }

    /** Ends the processes of a kind. */
    void stop(final Class<? extends Program> kind) {
        running(kind).forEach(Program::stop);
    }

    /** Returns whether a site without the permission has begun its epoch, or it is such a site with the original's directory. */
    boolean isInDrill() {
        return holdings.reign != null && (holdings.reign.host.isDrilled || holdings.isTwin());
    }

    /** Returns the journal for the audit, which only reads. */
    Path directory() {
        return observer.path(DIRECTORY);
    }

    long timeMs() {
        return START_MS + world.nowMs() + clockErrorMs;
    }

    long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(world.nowMs() - bootMs);
    }

    /** Returns the running processes of a kind. */
    <T extends Program> List<T> running(final Class<T> kind) {
        final List<T> found = new ArrayList<>();
        for (final Program program : world.programs) {
            if (program.host.equals(this) && kind.isInstance(program)) {
                found.add(kind.cast(program));
            }
        }
        return found;
    }

    /** Returns whether a process writes the journal. Another one would wait for it in real time. */
    boolean isLocked() {
        try {
            return StoreLock.isHeld(directory());
        } catch (final IOException _) {
            return false;
        }
    }

    boolean advises(final String words) {
        return advice.stream().anyMatch(line -> line.contains(words));
    }

    void losePower() {
        running(Program.class).forEach(Program::kill);
        if (holdings.state != null && holdings.state.end.sequence() < unrecordedEnd) {
            disk.writeBack();
        }
        disk.losePower();
        observer = disk.mount();
        bootMs = world.nowMs() - 1_000;
        hasLostPower = true;
        diskDiedMs = Long.MAX_VALUE;
        world.roles.read(this);
    }

    @Override
    public String toString() {
        return address;
    }
}
