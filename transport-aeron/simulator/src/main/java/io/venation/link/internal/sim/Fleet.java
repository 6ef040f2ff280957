package io.venation.link.internal.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Changes the sites and their settings, as operators do. After the faults, it corrects the settings that prevent progress. */
final class Fleet {
    private static final int SITE_LIMIT = 4;

    /** A clone that reaches no source raises no alert, so it also ends after this time without faults. */
    private static final long CLONE_MS = 15_000;

    private final LinkWorld world;
    private final Operator operator;
    private final Users users;
    private final List<LinkFault> kinds;
    private final int meanMs;

    /** The later steps of the operations, by their times. */
    private final NavigableMap<Long, List<Runnable>> agenda = new TreeMap<>();

    /** Null if there is none. No site lists it, and it runs only a service. */
    private Host clone;

    /** The copy with the last outage, which the retention can overtake; or null. */
    private Host returning;

    private long endMs;

    Fleet(final LinkWorld world, final Operator operator, final Users users) {
        this.world = world;
        this.operator = operator;
        this.users = users;
        kinds = Stream.of(LinkFault.values())
                .filter(kind -> kind.isOperation() && world.has(kind))
                .toList();
        meanMs = world.plan.nextInt(1_500, 5_000);
        if (world.isOperated) {
            at(soon(meanMs), this::operate);
        }
        if (world.has(LinkFault.PEERS) && world.plans(20)) {
            world.hosts.forEach(host -> host.alsoListed.add(host));
        }
    }

    private long soon(final int distanceMs) {
        return world.nowMs() + 1 + world.plan.nextInt(2 * distanceMs);
    }

    private void at(final long timeMs, final Runnable action) {
        agenda.computeIfAbsent(timeMs, _ -> new ArrayList<>()).add(action);
    }

    private Optional<Host> any(final Predicate<Host> condition) {
        final List<Host> choices = world.hosts.stream().filter(condition).toList();
        return choices.isEmpty() ? Optional.empty() : Optional.of(choices.get(world.plan.nextInt(choices.size())));
    }

    private boolean isCopy(final Host host) {
        return world.hosts.contains(host)
                && host.holdings.state != null
                && host.holdings.state.role().isCopy()
                && !host.equals(operator.original());
    }

    /** A copy of a damaged directory would be a second site with damaged files. */
    private boolean isSoundCopy(final Host host) {
        return isCopy(host) && !host.holdings.isDamaged;
    }

    void step() {
        while (!agenda.isEmpty() && agenda.firstKey() <= world.nowMs()) {
            agenda.pollFirstEntry().getValue().forEach(Runnable::run);
        }
        if (returning != null
                && returning.advises("add --restart")) { // the original is lost while this copy is far behind
            stopService(operator.original(), 8_000);
            promote(returning, true);
            returning = null;
        }
    }

    private void operate() {
        at(soon(meanMs), this::operate);
        if (operator.original().holdings.reign == null) {
            return;
        }
        final Host host = any(_ -> true).orElseThrow();
        switch (kinds.get(world.plan.nextInt(kinds.size()))) {
            case SITES -> addOrRetire();
            case IDENTITIES -> changeIdentity(host);
            case CLONES -> {
                if (clone == null) {
                    any(this::isSoundCopy).ifPresent(this::startClone);
                } else {
                    stopClone();
                }
            }
            case PERMISSIONS -> any(site -> site.isDrilled).ifPresent(this::drill);
            case PEERS -> changePeers(host);
            case ONE_WAY -> any(this::isCopy).ifPresent(this::cutOneWay);
            default -> outage(host);
        }
    }

    private void addOrRetire() {
        if (world.nowMs() < operator.original().patientUntilMs && world.plans(75)) {
            return; // the last site is still joining
        }
        if (world.hosts.size() == 2 || (world.hosts.size() < SITE_LIMIT && world.plans(60))) {
            add();
        } else {
            any(this::isCopy).ifPresent(this::retire);
        }
    }

    private void add() {
        final Host host = world.newMachine();
        final Host original = operator.original();
        host.isLate = true;
        host.isDrilled = world.has(LinkFault.PERMISSIONS) && world.plans(40);
        host.downUntilMs = soon(3_000);
        world.trace(host + " is added" + (host.isDrilled ? ", read-only" : ""));
        if (world.plans(30)) {
            any(site -> isSoundCopy(site) && (host.isDrilled || !site.isDrilled))
                    .ifPresent(site -> seed(host, site));
        } else if (world.plans(70)) {
            any(this::isCopy).ifPresent(copy -> followFirst(host, copy));
        }
        world.hosts.add(host);
        if (world.plans(70)) {
            original.patientUntilMs = host.downUntilMs + 3_000;
            write(original, world.hosts.size() - 1, 80);
        }
    }

    /** Lets a new site begin with the frames of a copy, which may keep only few. */
    private void followFirst(final Host host, final Host copy) {
        if (world.has(LinkFault.RETENTION)) {
            copy.retention = Host.SHORT_RETENTION;
            copy.stop(ServiceProgram.class);
            host.downUntilMs = soon(1_500) + 3_500; // time for a deletion
        }
        host.unlisted.addAll(world.hosts);
        host.unlisted.remove(copy);
        at(host.downUntilMs + 1_000, host.unlisted::clear);
    }

    private void write(final Host host, final int siteCount, final int messageCount) {
        host.stop(WriterProgram.class);
        if (host.holdings.isOriginal() && !host.isLocked()) {
            new WriterProgram(world, host, siteCount, messageCount).start();
        }
    }

    /** Gives a site a copy of the directory of another one, which stops for that. */
    private void seed(final Host host, final Host from) {
        host.stop(Program.class);
        from.stop(Program.class);
        from.disk.writeBack();
        world.trace(host + " gets the directory of " + from);
        host.disk.delete(Host.DIRECTORY);
        from.disk.files(Host.DIRECTORY).forEach(file -> host.disk.replace(file, from.disk.read(file)));
        host.hasLostPower = from.hasLostPower;
        final Holdings site = host.holdings;
        final Reign reign = from.holdings.reign;
        site.forget();
        site.twinReign = from.holdings.isOriginal() ? new Reign(reign.index, host, null, reign) : null;
        site.isRelayed = from.holdings.isRelayed;
        site.consumer.inherit(from.holdings.consumer);
        world.roles.read(host);

        site.heldFrom = from.holdings.heldFrom;
        site.heldNumber = from.holdings.heldNumber;
        site.rescan();
        from.holdings.rescan();
        world.audit.onCopiedDirectory(site, from.holdings);
    }

    private void retire(final Host host) {
        world.trace(host + " is retired");
        host.stop(Program.class);
        if (world.plans(50)) {
            world.peers(host).forEach(peer -> peer.alsoListed.add(host));
        }
        world.hosts.remove(host);
    }

    private void changeIdentity(final Host host) {
        if (clone != null && clone.key == host.key) {
            stopClone();
        }
        host.stop(ServiceProgram.class);
        final boolean changesKey = world.hasKeys && world.plans(50);
        if (changesKey) {
            host.key = world.plan.nextLong(1, Long.MAX_VALUE);
        }
        if (!changesKey || world.plans(50)) {
            host.rename(host.address + host.names.size());
        }
        world.trace(host + " has the name " + host.name + (changesKey ? " and a new key" : ""));
    }

    private void startClone(final Host host) {
        clone = world.newMachine();
        world.trace(clone + " is a clone of " + host);
        clone.rename(host.name);
        clone.key = host.key;
        clone.isDrilled = host.isDrilled;
        clone.isLate = true;
        clone.unlisted.addAll(world.hosts);
        clone.alsoListed.addAll(world.listed(host));
        seed(clone, host);
        operator.maintain(clone);
    }

    private void stopClone() {
        clone.stop(Program.class);
        clone = null;
    }

    /** A read-only site runs the shared consumer, or writes to a copy of the original's directory. The copies then lose the original. */
    private void drill(final Host host) {
        final Host original = operator.original();
        if (original.holdings.isOriginal() && !original.holdings.isDamaged && world.plans(40)) {
            seed(host, original);
            write(host, 0, 5 + world.plan.nextInt(60));
        } else {
            users.consume(host);
        }
        stopService(original, 1_500);
        at(original.downUntilMs + 1_500, () -> users.consume(operator.original()));
    }

    private void changePeers(final Host host) {
        host.unlisted.clear();
        world.peers(host).stream().filter(_ -> world.plans(40)).forEach(host.unlisted::add);
        if (world.plans(30)) {
            host.alsoListed.add(host);
        }
        host.listens = !(world.has(LinkFault.NO_LISTEN) && isCopy(host) && !host.creates && world.plans(50));
        world.trace(host + " lists " + world.listed(host) + (host.listens ? "" : ", and does not listen"));
    }

    private void cutOneWay(final Host copy) {
        final Host from = world.plans(70) ? operator.original() : copy;
        final Host to = from.equals(copy) ? operator.original() : copy;
        final long untilMs = soon(15_000);
        at(world.plans(50) ? world.nowMs() : soon(100), () -> {
            world.trace("nothing passes from " + from + " to " + to + " until " + untilMs);
            world.network.cut(from, to, untilMs);
        });
        if (world.plans(70)) {
            promote(copy, false);
        }
    }

    private void promote(final Host host, final boolean isForced) {
        if (world.has(LinkFault.FAILOVER) && isCopy(host)) {
            operator.promote(host, isForced);
        }
    }

    private void stopService(final Host host, final int meanDownMs) {
        host.downUntilMs = soon(meanDownMs);
        world.trace(host + " has no service until " + host.downUntilMs);
        host.running(ServiceProgram.class).forEach(world.plans(50) ? Program::stop : Program::kill);
    }

    private void outage(final Host host) {
        users.consume(host);
        stopService(host, 5_000);
        if (host.equals(operator.original())) {
            any(this::isCopy).ifPresent(copy -> promote(copy, true));
            at(host.downUntilMs, () -> users.consume(operator.original()));
        } else if (world.plans(50)) {
            at(host.downUntilMs, () -> race(host));
        } else {
            returning = host;
        }
    }

    /** Starts a service and a promotion at nearly the same time, often after the loss of the original. */
    private void race(final Host host) {
        final boolean isForced = world.plans(70);
        if (isForced) {
            stopService(operator.original(), 5_000);
        }
        host.downUntilMs = soon(100);
        at(soon(300), () -> promote(host, isForced));
    }

    /** Starts all services with addresses and complete lists of peers. Needless entries stay. */
    void end() {
        endMs = world.nowMs();
        for (final Host host : world.hosts) {
            host.downUntilMs = 0;
            host.listens = true;
            host.unlisted.clear();
        }
    }

    /** Follows the advice about clones and retired sites. */
    void heal() {
        if (clone != null
                && (world.nowMs() > endMs + CLONE_MS
                        || world.hosts.stream().anyMatch(host -> host.advises("runs twice")))) {
            stopClone();
        }
        for (final Host host : world.hosts) {
            host.alsoListed.removeIf(peer -> !peer.equals(host)
                    && Stream.of("--restart waits", "--create waits", "To copy the drill")
                            .anyMatch(host::advises));
        }
    }
}
