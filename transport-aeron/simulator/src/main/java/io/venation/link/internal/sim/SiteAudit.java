package io.venation.link.internal.sim;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.sim.Messages.Message;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Checks how a service treats the other sites: their identities, their permissions, their frames and their requests. */
final class SiteAudit {
    /** A source must notice two processes that take the stream from each other so often. */
    private static final int ALTERNATION_LIMIT = 10;

    private record Seat(Program source, String name) {}

    private record Alternation(Program source, Set<Program> sinks) {}

    private record End(Reign reign, int messageCount) {}

    private final LinkWorld world;
    private final Map<Seat, Program> seats = new HashMap<>();
    private final Map<Alternation, Integer> alternations = new HashMap<>();

    /** By the id of a request: the refusal that has promised that the original stays. */
    private final Map<UUID, String> refusals = new HashMap<>();

    /** By site: its end when it last logged that its source has deleted the next frames. */
    private final Map<Host, End> overtaken = new HashMap<>();

    SiteAudit(final LinkWorld world) {
        this.world = world;
    }

    /** Checks that a source notices two processes with one identity. */
    void onReply(final MemoryChannel server) {
        final Program source = server.program;
        final Program sink = server.peerProgram();
        final Program former = seats.put(new Seat(source, sink.host.name), sink);
        if (former != null
                && !former.host.equals(sink.host)
                && alternations.merge(new Alternation(source, Set.of(former, sink)), 1, Integer::sum)
                        > ALTERNATION_LIMIT
                && !source.host.advises("runs twice")) {
            world.fail(
                    source.host + " does not notice that " + former.host + " and " + sink.host + " have one identity");
        }
    }

    void onAdvice(final Host host, final String line) {
        if (line.contains("runs twice") && !world.has(LinkFault.CLONES)) {
            world.fail(host + " reports a clone, but there is none: " + line);
        } else if (line.contains("add --restart") && world.hasService) {
            overtaken.put(host, end(host, host.holdings.reign));
        }
    }

    /** With the entry of a site, the operator also removes what is known of its frames. */
    void onForget(final Host host) {
        overtaken.remove(host);
    }

    private static End end(final Host host, final Reign reign) {
        host.holdings.scan();
        return new End(reign, host.holdings.everDurable.cardinality());
    }

    /** Returns whether a site has learned of frames after its end. Only its control file records that. */
    boolean knowsLoss(final Host host, final Reign reign) {
        return overtaken.containsKey(host)
                && overtaken.get(host).equals(end(host, reign))
                && !host.hasLostPower
                && !host.holdings.isDamaged;
    }

    /** Returns whether a site has ever had a message that was written to a copy of the original's directory. */
    boolean hasTwinMessage(final Host host) {
        return twinMessages(host).findAny().isPresent();
    }

    private Stream<Message> twinMessages(final Host host) {
        return host.holdings.everDurable.stream()
                .mapToObj(world.messages::get)
                .filter(message -> message.reign.cause == null);
    }

    /** Checks that an original has no message that a read-only site has written in its epoch. */
    void checkOriginal(final Host host) {
        if (world.has(LinkFault.PERMISSIONS)
                && host.holdings.isOriginal()
                && !host.isDrilled
                && !world.roles.isRolledBack()) {
            host.holdings.scan();
            twinMessages(host)
                    .filter(message -> message.reign.parent.equals(host.holdings.reign))
                    .findFirst()
                    .ifPresent(message ->
                            world.fail("a read-only site has added " + message + " to the original at " + host));
        }
    }

    /** Checks that no peer has the first frame of a new gap. */
    void onGap(final Host host, final long sequence) {
        for (final ServiceProgram service : host.running(ServiceProgram.class)) {
            for (final Host peer : service.peers) {
                final Holdings other = peer.holdings;
                if (!peer.equals(host)
                        && other.reign != null
                        && (other.reign.equals(host.holdings.reign)
                                ? other.state.role().fence() == null && (!peer.isDrilled || other.reign.parent == null)
                                : host.holdings.reign.equals(other.reign.parent)
                                        && sequence < other.state.epoch().sequence())
                        && !other.isDamaged
                        && !other.isTwin()
                        && !hasTwinMessage(peer)
                        && !hasTwinMessage(host)
                        && !world.roles.isRolledBack()
                        && other.keeps(sequence)) {
                    world.fail(host + " records a gap at frame " + sequence + ", which its peer " + peer + " has");
                }
            }
        }
    }

    /** Checks that an original which invites clients after its start has, or waits for, the frames of each copy that has answered. */
    void onResumed(final ServiceProgram service, final long end) {
        final Host host = service.host;
        world.roles.observe(host); // a forced promotion can have begun another reign in this turn
        if (host.holdings.isTwin()) { // the copies can get further frames from the real original meanwhile
            return;
        }
        host.holdings.rescan();
        for (final MemoryChannel channel : Stream.concat(service.channels.stream(), service.dialed.stream())
                .toList()) {
            final Holdings other = channel.peerHost.holdings;
            other.rescan(); // it can just have rewound
            if (channel.hasReport()
                    && !channel.isEnded()
                    && service.peers.contains(channel.peerHost)
                    && Objects.equals(other.reign, host.holdings.reign)
                    && !channel.peerHost.isDrilled
                    && !other.isDamaged
                    && !hasTwinMessage(channel.peerHost)
                    && other.state.role().isCopy()
                    && writtenEnd(channel.peerHost) > end
                    && other.frameEnd() > end // that can be too high
                    && lacksLastTrusted(host, other, end)) {
                world.fail(host + " invites clients at frame " + end + ", but " + channel.peerHost
                        + " has further frames");
            }
        }
    }

    /** Returns whether an original lacks the last message of a copy that has not come through a read-only site. */
    private boolean lacksLastTrusted(final Host host, final Holdings copy, final long end) {
        final BitSet trusted = (BitSet) copy.present.clone();
        if (copy.isRelayed) {
            trusted.and(copy.unrelayed);
        }
        final int last = trusted.length() - 1;
        return last >= 0
                && !host.holdings.present.get(last)
                && (!copy.isRelayed || world.messages.get(last).frameEnd > end);
    }

    private static long writtenEnd(final Host host) {
        try (JournalControl control = JournalControl.openAsItIs(host.directory())) {
            return control.written();
        } catch (final IOException _) {
            return Long.MAX_VALUE;
        }
    }

    /** A new command repeats the request of the last one. */
    void onPromotion(final Host host) {
        if (host.holdings.state.request != null) {
            refusals.remove(host.holdings.state.request);
        }
    }

    /** Notes a refusal after which the operator expects that the original stays. */
    void onFinalRefusal(final Host host, final String refusal) {
        if (host.holdings.state.request != null) {
            refusals.put(host.holdings.state.request, refusal);
            world.hosts.forEach(this::checkGrant);
        }
    }

    void checkGrant(final Host host) {
        final StreamEpoch grant =
                host.holdings.state == null ? null : host.holdings.state.role().grant();
        if (grant != null && host.equals(host.holdings.reign.host) && refusals.containsKey(grant.id())) {
            world.fail(host + " has stepped down, but the command has reported: " + refusals.get(grant.id()));
        }
    }
}
