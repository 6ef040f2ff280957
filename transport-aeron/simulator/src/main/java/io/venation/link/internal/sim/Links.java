package io.venation.link.internal.sim;

import io.venation.link.internal.request.Order;
import io.venation.link.internal.site.Retirement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Keeps the services, or the sources and sinks, running. It adds the options that their errors recommend. */
final class Links {
    private final LinkWorld world;

    /** Without services: the site that each site is told to follow. An original has none. */
    private final Map<Host, Host> upstream = new LinkedHashMap<>();

    Links(final LinkWorld world) {
        this.world = world;
    }

    /** Tells a site to follow an original. In a chain, the last copy follows the other one. */
    void redirect(final Host host, final Host original) {
        final List<Host> copies =
                world.hosts.stream().filter(other -> !other.equals(original)).toList();
        final boolean isLast = world.isChain && host.equals(copies.getLast());
        upstream.put(host, host.equals(original) ? null : isLast ? copies.getFirst() : original);
    }

    /** Starts the missing processes of a site. Only a site that is not the chosen original rewinds. */
    void maintain(final Host host, final boolean mayRewind) {
        final boolean rewinds = mayRewind && host.advises("with --rewind");
        final boolean restarts = host.restarts || host.advises("add --restart");
        if (world.hasService && world.has(LinkFault.COMMANDS)) {
            maintainService(host, false, false, host.restarts);
            maintainOrder(host, Order.REWIND, rewinds);
            maintainOrder(host, Order.RESTART, restarts && !host.restarts);
            forgetAbsentSite(host);
            return;
        }
        if (world.hasService) {
            maintainService(host, mayRewind, rewinds, restarts);
            return;
        }
        if (host.holdings.reign != null && host.running(SourceProgram.class).isEmpty()) {
            new SourceProgram(world, host).start();
        }
        final Host source = upstream.get(host);
        host.running(SinkProgram.class).stream()
                .filter(sink -> !sink.source.equals(source))
                .forEach(Program::stop);
        if (source != null && host.running(SinkProgram.class).isEmpty()) {
            host.running(WriterProgram.class).forEach(Program::stop);
            if (world.chance(50)) {
                host.advice.removeIf(line -> line.contains("with --rewind"));
            }
            new SinkProgram(world, host, source, rewinds, restarts).start();
        }
    }

    private void maintainOrder(final Host host, final Order order, final boolean isWanted) {
        final List<OrderProgram> running = host.running(OrderProgram.class).stream()
                .filter(program -> program.order == order)
                .toList();
        if (!isWanted) {
            running.forEach(Program::stop);
        } else if (running.isEmpty() && host.holdings.reign != null) {
            new OrderProgram(world, host, order).start();
        }
    }

    /** The operator is often wrong, and the site returns. */
    private void forgetAbsentSite(final Host host) {
        final Host other = world.any(world.machines);
        if (world.chance(10)
                && host.holdings.reign != null
                && other.running(ServiceProgram.class).isEmpty()) {
            world.siteAudit.onForget(host);
            world.audit.onForget(host);
            Command.run(world, host, "forget " + other, process -> Retirement.forget(process.directory, other.name));
            world.audit.afterForget(host);
        }
    }

    private void maintainService(
            final Host host, final boolean mayRewind, final boolean rewinds, final boolean restarts) {
        for (final ServiceProgram service : host.running(ServiceProgram.class)) {
            if ((service.rewinds ? !mayRewind : rewinds)
                    || (restarts && !service.restarts)
                    || service.listens != host.listens
                    || !service.peers.equals(world.listed(host))) {
                service.stop();
            }
        }
        if (host.running(ServiceProgram.class).isEmpty() && world.nowMs() >= host.downUntilMs) {
            new ServiceProgram(world, host, rewinds, restarts).start();
        }
    }
}
