package io.venation.link.internal.sim;

import io.venation.internal.codec.link.DurableDecoder;
import io.venation.internal.codec.link.FetchRequestDecoder;
import io.venation.internal.codec.link.FollowReplyDecoder;
import io.venation.internal.codec.link.FollowRequestDecoder;
import io.venation.internal.codec.link.MessageHeaderDecoder;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.sim.Messages.Message;
import io.venation.link.internal.wire.LinkProtocol;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;

/** Compares what writers, readers and sinks report with the true messages and the true content of the disks. */
final class Audit {
    private final LinkWorld world;

    /** By the channel of a source: the reign of its last reply. */
    private final Map<MemoryChannel, Reign> replies = new HashMap<>();

    /** The ids that a copy of a directory has taken from the cache, after their force had failed. Their site can lose them. */
    private final BitSet onlyCopied = new BitSet();

    /** The reigns in which the operator has forgotten a site at the original. */
    private final Set<Reign> forgetting = new HashSet<>();

    /** Whether the operator has given up frames that no site has. */
    boolean hasGap;

    Audit(final LinkWorld world) {
        this.world = world;
    }

    /** Observes a control message, at the moment when it leaves its process. */
    void onSent(final Host host, final MemoryChannel server, final int templateId, final DirectBuffer message) {
        final Holdings site = host.holdings;
        switch (templateId) {
            case FollowReplyDecoder.TEMPLATE_ID -> {
                world.roles.observe(host);
                replies.put(server, site.reign);
                server.peerHost.holdings.isRelayed |= relays(host);
                world.siteAudit.onReply(server);
            }
            case FollowRequestDecoder.TEMPLATE_ID -> {
                site.passForks();
                site.rescan();
            }
            case DurableDecoder.TEMPLATE_ID -> {
                world.roles.observe(host);
                if (site.isDamaged) {
                    site.rescan(); // new frames can replace those of an older file, which keeps its length
                } else {
                    site.scan();
                }
                site.onReport(new DurableDecoder()
                        .wrapAndApplyHeader(message, 0, new MessageHeaderDecoder())
                        .next());
                onReport(host, replies.get(server));
                if (!server.program.isEnded()) { // its site can have another directory by now
                    site.isRelayed = relays(server.program.host);
                }
                if (!site.isRelayed) {
                    site.unrelayed.or(site.everDurable);
                }
                world.siteAudit.checkOriginal(host);
            }
            default -> {}
        }
    }

    /** Observes a request for frames outside a lane, as a promotion sends it. */
    void onFetch(final Host host, final Host source, final DirectBuffer message) {
        final FetchRequestDecoder request =
                new FetchRequestDecoder().wrapAndApplyHeader(message, 0, new MessageHeaderDecoder());
        if (LinkProtocol.text(request.streamLength(), request::getStream).equals(Host.STREAM)) {
            host.holdings.isRelayed |= relays(source);
        }
    }

    /** Returns whether a site is read-only, or is behind such a site. */
    private static boolean relays(final Host source) {
        return source.isDrilled || (source.holdings.isRelayed && !source.holdings.isOriginal());
    }

    private void onReport(final Host host, final Reign reign) {
        if (!reign.equals(host.holdings.durableReign)) {
            world.fail(host + " reports to " + reign + ", but follows " + host.holdings.durableReign);
        } else if (!reign.host.equals(host) || reign.isRolledBack) {
            final Reign.Reporter site = new Reign.Reporter(
                    host, host.name, world.hasKeys ? host.key : host.name, host.holdings.replacementCount);
            reign.reported.computeIfAbsent(site, _ -> new BitSet()).or(host.holdings.everDurable);
        }
    }

    /** Returns whether an original's new messages must reach a copy, whatever their writer waits for. A full disk can refuse that record. */
    boolean needsCopy(final Host host, final Reign reign) {
        final SiteState state = StoredState.readDurable(host.disk);
        final SiteState next =
                StoredState.read(host.disk); // a killed command can have left a write that becomes durable later
        final boolean isFollowed = !reign.reported.isEmpty()
                && !forgetting.contains(reign)
                && !world.has(LinkFault.FULL_DISK)
                && !host.holdings.isDamaged;
        return world.arbiter == null
                && (isFollowed || (state != null && state.hasPeer && next != null && next.hasPeer));
    }

    /** Notes that the operator can have removed the last peer of a site. */
    void onForget(final Host host) {
        forgetting.add(host.holdings.reign);
        IntStream.range(0, world.messages.count())
                .mapToObj(world.messages::get)
                .filter(message -> message.reign.host.equals(host))
                .forEach(message -> message.needsCopy = false);
    }

    /** After its last peer, an original without a writer requires no site. */
    void afterForget(final Host host) {
        final SiteState state = StoredState.read(host.disk);
        if (state != null && state.isWritable() && !state.hasPeer && state.requiredSites == 0) {
            host.holdings.reign.leastSiteCount = 0;
        }
    }

    private boolean lacksCopy(final Host host, final Message message) {
        return message.needsCopy
                && message.reign.equals(host.holdings.reign)
                && !hasGap
                && !world.roles.isRolledBack()
                && !message.reign.beginsDrill
                && !world.aloneAudit.covers(message.reign, message)
                && copyCount(message, 1) == 0;
    }

    /** Reads the disks again only if the known copies do not suffice. */
    private long copyCount(final Message message, final int wanted) {
        final List<Holdings> others = world.machines.stream()
                .filter(site -> !site.equals(message.reign.host))
                .map(site -> site.holdings)
                .toList();
        final long known =
                others.stream().filter(site -> site.everDurable.get(message.id)).count();
        return known >= wanted
                ? known
                : others.stream().filter(site -> wasDurable(site, message)).count();
    }

    /** Checks each deletion of a segment by the retention. */
    void onDeletion(final Host host, final String file) {
        host.holdings.scan();
        final SiteState state = Holdings.isSegment(file) ? StoredState.read(host.disk) : null;
        if (state != null && state.isWritable() && Holdings.firstSequence(file) < state.first) {
            final BitSet ids = new BitSet();
            world.messages.find(host.disk.read(file), ids);
            ids.stream()
                    .mapToObj(world.messages::get)
                    .filter(message -> lacksCopy(host, message))
                    .forEach(message -> world.fail(host + " deletes " + message + " before a copy has it"));
        }
        checkHold(host, file);
    }

    /** Checks that a retention that waits deletes only what the consumer has received, and what an original's peers have reported. */
    private void checkHold(final Host host, final String file) {
        final Holdings site = host.holdings;
        if (!Holdings.isSegment(file)
                || site.state == null
                || site.state.hold.isEmpty()
                || hasGap
                || site.consumer.hasSkipped
                || world.roles.isRolledBack()) {
            return;
        }
        final SiteState state = StoredState.read(host.disk);
        final BitSet ids = new BitSet();
        if (state != null
                && Holdings.firstSequence(file) < state.first
                && Holdings.firstSequence(file) >= site.heldFrom) {
            final byte[] bytes = host.disk.read(file);
            // A deletion before the hold, or a restart, can have taken the start of a message.
            final int start = Holdings.firstSequence(file) == site.heldFrom || site.restartsAt(file)
                    ? Messages.firstStart(bytes)
                    : 0;
            world.messages.find(Arrays.copyOfRange(bytes, start, bytes.length), ids);
        }
        ids.stream().mapToObj(world.messages::get).forEach(message -> {
            if (!site.consumer.received.get(message.id) && message.number >= site.heldNumber && !site.isDamaged) {
                world.fail(host + " deletes " + message + " before its consumer has it");
            } else if (site.isOriginal()
                    && !world.has(LinkFault.FAILOVER)
                    && !site.state.hold.sites().stream().allMatch(name -> hasHad(name, message))) {
                world.fail(host + " deletes " + message + " before all sites have it");
            }
        });
    }

    private boolean hasHad(final String name, final Message message) {
        return world.machines.stream()
                .anyMatch(peer -> peer.names.contains(name) && peer.holdings.everDurable.get(message.id));
    }

    /** Checks the end at which a writer continues, and returns the writer's reign. */
    Reign onWriter(final Host host, final long count, final Message last) {
        final Holdings site = host.holdings;
        world.roles.observe(host);
        site.passForks();
        final Reign reign = site.reign;
        final long expected = last == null ? 0 : last.number + 1;
        if (!site.isOriginal()) {
            world.fail("a writer has opened the copy at " + host);
        } else if (hasGap ? count < expected : count != expected) {
            world.fail("the writer at " + host + " continues at number " + count + ", after " + last);
        } else if (site.exceeds(count)) {
            world.fail("the writer at " + host + " reuses the numbers from " + count + " to " + (site.count() - 1)
                    + " without a fork");
        } else if (reign.cause == StreamEpoch.Cause.SWITCHOVER
                && count < reign.parent.acknowledgedCount
                && !world.roles.isRolledBack()) {
            world.fail("the switchover to " + host + " has lost the messages from " + count + " on");
        }
        world.siteAudit.checkOriginal(host);
        final Reign own = site.isTwin() ? site.twinReign : reign;
        own.writerStart = count;
        return own;
    }

    /** Checks that a message is durable at its own site, and at a number of other sites that have followed the writer. */
    void onAcknowledged(final Host host, final Reign reign, final Message message, final int siteCount) {
        final Holdings site = host.holdings;
        if (!site.everDurable.get(message.id)) {
            site.scan();
        }
        if (!site.everDurable.get(message.id)) {
            site.rescan(); // a segment can have other frames, and the same length
        }
        // A site needs only the frames from the high watermark on, and an earlier writer can have raised that.
        final boolean isSettled = world.isOperated
                && world.has(LinkFault.RETENTION)
                && message.number < reign.writerStart
                && (!message.reign.equals(reign)
                        || message.number < reign.acknowledgedCount
                        || reign.leastSiteCount < siteCount);
        final long found = (reign.cause == null ? reign.parent : reign)
                .siteCount(ids -> isSettled ? ids.length() > message.id : ids.get(message.id));
        if (!site.everDurable.get(message.id) && !(isSettled && !message.reign.equals(reign))) {
            world.fail(message + " is acknowledged, but was never durable at " + host);
        } else if (found < siteCount && !(isSettled && message.frameEnd <= site.state.first)) {
            world.fail(message + " is acknowledged with replicated=" + siteCount + ", but is durable at " + found
                    + " sites that follow " + reign);
        }
        if (reign.equals(site.reign)) {
            site.onDurable(message);
        }
        reign.acknowledgedCount = Math.max(reign.acknowledgedCount, message.number + 1);
        expose(message);
        if (siteCount >= world.hosts.size() - 1
                && (reign.safe == null || reign.safe.number < message.number)
                && world.hosts.stream().allMatch(other -> other.equals(host) || hasConfirmed(other, reign, message))) {
            reign.safe = message;
        }
    }

    /** A full disk can keep the payload of a frame that it has refused, while a clone of its site confirms that frame. */
    private boolean hasConfirmed(final Host site, final Reign reign, final Message message) {
        return reign.isReported(site, message)
                && (!world.has(LinkFault.CLONES) || message.number < site.holdings.count());
    }

    /** Checks that a message below the high watermark of a site was durable at as many sites as its stream and its writers require. */
    void onBelowWatermark(final Host host, final Message message) {
        if (lacksCopy(host, message)) {
            world.fail(message + " is below the watermark of " + host + ", but no copy has had it");
        }
        checkSiteCount(host, message);
    }

    /** Checks only the number that the writers require. */
    void checkSiteCount(final Host host, final Message message) {
        final Reign reign = message.reign;
        if (!reign.equals(host.holdings.reign)
                || reign.beginsDrill
                || world.aloneAudit.covers(reign, message)
                || hasGap
                || world.roles.isRolledBack()) {
            return;
        }
        final long found = copyCount(message, reign.leastSiteCount);
        if (found < reign.leastSiteCount) {
            world.fail(message + " is below the watermark of " + host + ", but was durable at " + found + " copies");
        }
    }

    private static boolean wasDurable(final Holdings site, final Message message) {
        if (!site.everDurable.get(message.id)) {
            site.rescan();
        }
        return site.everDurable.get(message.id);
    }

    /** Notes that the operator has copied a directory. */
    void onCopiedDirectory(final Holdings copy, final Holdings source) {
        copy.present.stream().filter(id -> !source.everDurable.get(id)).forEach(onlyCopied::set);
    }

    /** Notes that an application has seen a message. */
    void expose(final Message message) {
        if (onlyCopied.get(message.id)) {
            return;
        }
        final Message former = message.reign.exposed.put(message.number, message);
        if (former != null && !former.equals(message) && !message.reign.isRolledBack) {
            world.fail(message + " reuses the number of " + former);
        }
    }

    /** Checks that the stream of the last original has all that no failover was allowed to lose. */
    void requireSafeMessages(final Message last) {
        final Set<Message> stream = new HashSet<>();
        for (Message message = last; message != null; message = message.previous) {
            stream.add(message);
        }
        world.setAudit.requireAll(stream);
        for (Reign reign = last.reign; reign != null && !reign.isRolledBack; reign = reign.parent) {
            // If a gap has given up all kept frames, the next message has no predecessor that leads to the deleted
            // ones.
            if (reign.safe != null
                    && !stream.contains(reign.safe)
                    && !(hasGap && reign.safe.frameEnd <= last.reign.host.holdings.state.first)
                    && !(hasGap && wasOnlyOnDamagedDisk(reign.safe))) {
                world.fail(reign.safe + " was acknowledged by all sites, and is lost");
            }
            if (reign.mayLackMessages) {
                break;
            }
        }
    }

    /** The operator can retire the last intact site that has a message, before a new site has copied it. */
    private boolean wasOnlyOnDamagedDisk(final Message message) {
        final List<Holdings> holders = world.hosts.stream()
                .map(host -> host.holdings)
                .filter(site -> wasDurable(site, message))
                .toList();
        return holders.size() == 1 && holders.getFirst().isDamaged;
    }
}
