package io.venation.link.internal.sim;

import io.venation.journal.internal.SiteState;
import io.venation.link.internal.arbiter.Arbiter;
import io.venation.link.internal.arbiter.ArbiterRecord;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.Generations;
import io.venation.link.internal.site.ArbiterSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Replaces etcd. Requests and answers can be late or lost, and a request can land after its process has ended. */
final class SimulatedArbiter {
    private static final int LATE_MS = 4_000;

    /** A site notices a dead disk within this time: the interval of its probe, its silence, and some turns. */
    private static final int DEAD_MS = 4_500;

    /** Holds the record of one etcd. */
    private static final class Server {
        final long cluster;
        byte[] value = {};

        Server(final long cluster) {
            this.cluster = cluster;
        }

        Row rowOf(final byte[] bytes) {
            try {
                return ArbiterRecord.decode(bytes, cluster).row();
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final LinkWorld world;
    private final NavigableMap<Long, List<Runnable>> agenda = new TreeMap<>();

    /** By site: until when it cannot reach the arbiter. */
    private final Map<Host, Long> cutUntilMs = new HashMap<>();

    /** By site: until when its requests are lost. */
    private final Map<Host, Long> mutedUntilMs = new HashMap<>();

    /** By site: a request that lands after its next read. */
    private final Map<Host, Supplier<byte[]>> held = new HashMap<>();

    private final int minimum;
    private final int faultPercent;
    /** By site: the server in its settings, if that is not the {@link #server} any more. */
    private final Map<Host, Server> formerServers = new HashMap<>();

    /** By the cluster of each arbiter: the original of the last row that a site has written there. */
    final Map<Long, Long> lastOriginals = new HashMap<>();

    private Server server = new Server(1);
    private byte[] backup = {};

    /** The row with the highest generation at any server; null before the first, and from its loss until the next. */
    private Row row;

    private long highestGeneration;
    private boolean hasMoved;
    private long faultMs;
    private boolean isHealed;
    private boolean hasLostRecord;

    SimulatedArbiter(final LinkWorld world) {
        this.world = world;
        minimum = world.chance(15) ? 2 : 1;
        faultPercent = world.chance(50) ? 0 : 1 + world.random.nextInt(15);
        faultMs = world.soon(4_000);
    }

    ArbiterSettings settingsFor(final Program program) {
        final Server own = formerServers.getOrDefault(program.host, server);
        final Arbiter client = new Arbiter() {
            @Override
            public CompletableFuture<byte[]> read() {
                return send(program, () -> readAndLand(program.host, own));
            }

            @Override
            public CompletableFuture<byte[]> compareAndSet(final byte[] expected, final byte[] next) {
                if (world.nowMs() - program.host.diskDiedMs > DEAD_MS && !program.isEnded()) {
                    world.fail(program.host + " writes the record, although its disk is dead");
                }
                final Supplier<byte[]> request =
                        () -> Arrays.equals(expected, own.value) ? set(program.host, own, next) : own.value;
                if (!isHealed
                        && !program.mount.isKilled()
                        && changesSet(own.rowOf(next))
                        && world.chance(2 * faultPercent)) {
                    held.put(program.host, request);
                    if (world.chance(50)) {
                        program.mount.killAfter(1);
                    }
                    return new CompletableFuture<>();
                }
                return send(program, request);
            }

            @Override
            public long cluster() {
                return own.cluster;
            }
        };
        return new ArbiterSettings(client, 1, minimum, TimeUnit.SECONDS.toNanos(2));
    }

    private boolean changesSet(final Row wanted) {
        return row() != null && wanted != null && !row().members().equals(wanted.members());
    }

    /** The worst time for a late request is just after a read that shows no trace of it. */
    private byte[] readAndLand(final Host host, final Server own) {
        final byte[] before = own.value;
        final Supplier<byte[]> late = held.remove(host);
        if (late != null) {
            world.trace("a late request of " + host + " arrives");
            final byte[] _ = late.get();
            mutedUntilMs.put(host, world.soon(1_000));
        }
        return before;
    }

    private CompletableFuture<byte[]> send(final Program program, final Supplier<byte[]> request) {
        final CompletableFuture<byte[]> answer = new CompletableFuture<>();
        if (!program.mount.isKilled() && world.nowMs() >= mutedUntilMs.getOrDefault(program.host, 0L)) {
            travel(program.host, () -> {
                final byte[] result = request.get();
                travel(program.host, () -> answer.complete(result));
            });
        }
        return answer;
    }

    private void travel(final Host host, final Runnable arrival) {
        final long cutMs = cutUntilMs.getOrDefault(host, 0L) - world.nowMs();
        final boolean isFaulty = cutMs > 0 || (!isHealed && world.chance(faultPercent));
        if (!isFaulty || world.chance(60)) {
            at(world.soon(isFaulty ? LATE_MS : 10) + Math.max(0, cutMs), arrival);
        }
    }

    private byte[] set(final Host host, final Server own, final byte[] next) {
        final Row before = row;
        final Row former = own.rowOf(own.value);
        final Row written = own.rowOf(next);
        own.value = next;
        if (written != null) {
            lastOriginals.put(own.cluster, written.original());
        }
        if (written == null
                ? Objects.equals(former, row)
                : Generations.admits(highestGeneration, written.generation())) {
            row = written;
            highestGeneration = written == null ? highestGeneration : written.generation();
        }
        if (row != null
                && (before == null
                        || before.generation() != row.generation()
                        || !before.link().equals(row.link()))) {
            world.trace(host + " records "
                    + row.members().stream().map(world.setAudit::describe).toList() + " at frame " + row.position());
            world.setAudit.onRow(row);
        }
        return next;
    }

    /** Returns the true row, or null. */
    Row row() {
        return row;
    }

    void step() {
        while (!agenda.isEmpty() && agenda.firstKey() <= world.nowMs()) {
            agenda.pollFirstEntry().getValue().forEach(Runnable::run);
        }
        if (!isHealed && world.nowMs() >= faultMs) {
            faultMs = world.soon(4_000);
            causeFault(world.any(world.hosts), world.soon(4_000));
            if (world.has(LinkFault.LOST_RECORD) && world.chance(25)) {
                world.trace("the arbiter loses its record");
                server.value = new byte[0];
                row = null;
                highestGeneration = 0;
                hasLostRecord = true;
            }
            if (world.has(LinkFault.DEAD_DISK) && world.chance(40)) {
                killDisk(world.any(world.hosts));
            }
            if (world.has(LinkFault.OLD_RECORD)) {
                backUpOrRestore();
            }
            if (world.has(LinkFault.FORMER_RECORD)
                    && !world.has(LinkFault.SECOND_STREAM)
                    && row != null
                    && !hasLostRecord) {
                FormerRelease.restore(world).ifPresent(value -> {
                    server.value = value;
                    backup = new byte[0];
                    highestGeneration = 0;
                });
            }
            if (world.has(LinkFault.SECOND_ARBITER)
                    && !hasMoved
                    && row != null
                    && highestGeneration > 0
                    && world.chance(50)) {
                move();
            }
        }
    }

    private void at(final long timeMs, final Runnable action) {
        agenda.computeIfAbsent(timeMs, _ -> new ArrayList<>()).add(action);
    }

    private void killDisk(final Host host) {
        if (host.diskDiedMs == Long.MAX_VALUE) {
            world.trace(host + " has a dead file system");
            host.diskDiedMs = world.nowMs();
            host.disk.die();
            at(world.soon(6_000), () -> revive(host));
        }
    }

    private void revive(final Host host) {
        if (host.diskDiedMs != Long.MAX_VALUE) {
            world.trace(host + " restarts with a working file system");
            host.losePower();
        }
    }

    private void backUpOrRestore() {
        final Row older = server.rowOf(backup);
        if (older == null) {
            backup = server.value;
        } else if (row != null
                && older.generation() < row.generation()
                && world.hosts.stream().allMatch(this::hasStoredRow)) {
            world.trace("the arbiter returns to an older record");
            server.value = backup;
            backup = new byte[0];
            row = null;
            hasLostRecord = true;
        }
    }

    /** A site forgets a row that it could not store. */
    private boolean hasStoredRow(final Host host) {
        final SiteState state = StoredState.readDurable(host.disk, SecondStream.LIST);
        return state != null
                && state.members != null
                && Generations.admits(row.generation(), state.members.generation());
    }

    private void move() {
        world.trace("a second arbiter starts");
        for (final Host host : world.hosts) {
            formerServers.put(host, server);
            at(world.soon(host.holdings.isOriginal() ? 500 : 12_000), () -> redirect(host));
        }
        final byte[] snapshot = server.value;
        server = new Server(2);
        server.value = world.chance(50) ? snapshot : server.value;
        hasMoved = true;
        hasLostRecord = true;
    }

    private void redirect(final Host host) {
        if (formerServers.remove(host) != null) {
            world.trace(host + " gets the address of the second arbiter");
            host.stop(ServiceProgram.class);
        }
    }

    private void causeFault(final Host host, final long endMs) {
        final int kind = world.random.nextInt(4);
        if (kind == 0) {
            world.trace(host + " is down until " + endMs);
            host.downUntilMs = endMs;
            host.running(ServiceProgram.class).forEach(world.chance(70) ? Program::kill : Program::stop);
            return;
        }
        if (kind != 1) {
            world.trace(host + " is cut from the arbiter until " + endMs);
            cutUntilMs.put(host, endMs);
        }
        if (kind != 2) {
            world.trace(host + " is cut from its peers until " + endMs);
            for (final Host other : world.peers(host)) {
                world.network.cut(host, other, endMs);
                world.network.cut(other, host, world.chance(80) ? endMs : 0);
            }
        }
    }

    boolean hasLostRecord() {
        return hasLostRecord;
    }

    void heal() {
        isHealed = true;
        cutUntilMs.clear();
        world.hosts.forEach(this::revive);
        world.hosts.forEach(this::redirect);
    }
}
