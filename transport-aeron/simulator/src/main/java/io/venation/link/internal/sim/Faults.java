package io.venation.link.internal.sim;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Causes the faults of a run, at random times. */
final class Faults {
    static final long FORCES_MS = 3_000;

    private final LinkWorld world;
    private final Operator operator;
    private final Damage damage;
    private final Map<LinkFault, Long> dueMs = new EnumMap<>(LinkFault.class);
    private final Map<Host, Long> fullUntilMs = new LinkedHashMap<>();
    private final int meanMs;

    Faults(final LinkWorld world, final Operator operator) {
        this.world = world;
        this.operator = operator;
        damage = new Damage(world, world.any(world.hosts));
        meanMs = world.random.nextInt(2_000, 10_000);
        for (final LinkFault kind : LinkFault.values()) {
            if (!kind.isOperation() && !kind.isHabit()) {
                dueMs.put(kind, world.soon(meanMs));
            }
        }
    }

    void step() {
        for (final Map.Entry<LinkFault, Long> due : dueMs.entrySet()) {
            if (world.nowMs() >= due.getValue()) {
                due.setValue(world.soon(due.getKey() == LinkFault.KILLS ? meanMs / 3 : meanMs));
                if (world.has(due.getKey())) {
                    cause(due.getKey(), world.any(world.hosts));
                }
            }
        }
        fullUntilMs.forEach((host, endMs) -> {
            host.disk.full(world.nowMs() < endMs);
            if (world.nowMs() < Math.min(endMs, host.holdings.hiddenUntilMs)) { // the repair needs space
                host.holdings.hiddenUntilMs = Math.max(host.holdings.hiddenUntilMs, endMs + Damage.REPAIR_MS);
            }
        });
        damage.step();
    }

    private void cause(final LinkFault kind, final Host host) {
        switch (kind) {
            case KILLS -> kill(host);
            case POWER -> {
                world.trace(host + " loses power");
                host.losePower();
            }
            case FSYNC -> {
                world.trace(host + " fails its next forces");
                host.disk.failForces(1 + world.random.nextInt(3));
                if (world.nowMs() < host.holdings.hiddenUntilMs) { // the writer first repeats its forces
                    host.holdings.hiddenUntilMs += FORCES_MS;
                }
            }
            case FULL_DISK -> {
                fullUntilMs.put(host, world.soon(1_500));
                world.trace(host + " has a full disk until " + fullUntilMs.get(host));
            }
            case CUTS -> cut(host, world.any(world.hosts));
            case CLOCKS -> {
                host.clockErrorMs = world.random.nextLong(-86_400_000, 86_400_000) / (world.chance(50) ? 1 : 10_000);
                world.trace(host + " has a clock error of " + host.clockErrorMs + " ms");
            }
            case FAILOVER -> operator.failOver();
            case DAMAGE -> damage.damageFile();
            case ROLLBACK -> damage.rollBack();
            default -> {}
        }
    }

    private void kill(final Host host) {
        final List<Program> programs = host.running(Program.class);
        if (programs.isEmpty() || world.chance(25)) {
            host.killsNextProgram = true;
        } else if (world.chance(40)) {
            world.any(programs).kill();
        } else {
            world.any(programs).mount.killAfter(1 + world.random.nextInt(12));
        }
    }

    private void cut(final Host one, final Host other) {
        final long endMs = world.soon(4_000);
        world.trace(one + " is cut from " + other + " until " + endMs);
        world.network.cut(one, other, endMs);
        if (world.chance(70)) {
            world.network.cut(other, one, endMs);
        }
    }

    void end() {
        world.trace("the faults end");
        world.network.heal();
        if (world.arbiter != null) {
            world.arbiter.heal();
        }
        world.programs.forEach(program -> program.mount.killAfter(0));
        for (final Host host : world.hosts) {
            host.killsNextProgram = false;
            host.disk.full(false);
            host.disk.failForces(0);
        }
    }
}
