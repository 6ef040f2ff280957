package io.venation.link.internal.sim;

import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Request;
import io.venation.link.internal.site.Promotion;
import io.venation.link.internal.site.StreamList;
import io.venation.store.StoreException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs what {@code venation link promote} runs, and checks that its output is true. */
final class PromoteProgram extends Program {
    /** A promotion gives up frames that have not arrived for so long. */
    private static final long STALL_MS = 12_000;

    private final Request request;
    private final Reign parent;
    private final boolean hadOriginal;
    private final List<Host> startPeers;
    private final List<MemoryChannel> startChannels;
    private final long startMs;
    /** The connections that had a report at the start, whichever site has opened them. */
    private final List<MemoryChannel> connections;

    /** By each other site of the same reign: the number of its messages at the start. */
    private final Map<Host, Long> counts = new LinkedHashMap<>();

    private Promotion promotion;

    PromoteProgram(final LinkWorld world, final Host host, final Request request) {
        super(
                world,
                host,
                "promote"
                        + (request instanceof Request.Promote promote
                                ? (promote.isForced() ? " --force" : "") + (promote.isAlone() ? " --alone" : "")
                                : " --drill"));
        this.request = request;
        world.roles.allowEpoch(host);
        world.siteAudit.onPromotion(host);
        parent = host.holdings.reign;
        hadOriginal = hasOriginal();
        startPeers = host.running(ServiceProgram.class).stream()
                .map(service -> service.peers)
                .findAny()
                .orElse(world.listed(host));
        startChannels = acceptedChannels();
        startMs = world.nowMs();
        connections = host.running(ServiceProgram.class).stream()
                .flatMap(service -> Stream.concat(service.channels.stream(), service.dialed.stream()))
                .filter(MemoryChannel::hasReport)
                .toList();
        for (final Host other : world.hosts) {
            if (!other.equals(host) && isWitness(other)) {
                other.holdings.passForks();
                counts.put(other, other.holdings.count());
            }
        }
    }

    private boolean hasOriginal() {
        return world.hosts.stream()
                .anyMatch(site -> site.holdings.state != null
                        && site.holdings.state.role().leads());
    }

    private boolean isWitness(final Host other) {
        return parent.equals(other.holdings.reign) && !other.holdings.isDamaged && !other.holdings.isTwin();
    }

    private List<MemoryChannel> acceptedChannels() {
        return host.running(ServiceProgram.class).stream()
                .flatMap(service -> service.channels.stream())
                .filter(MemoryChannel::hasReport)
                .toList();
    }

    @Override
    void open() throws IOException {
        promotion = own(new Promotion(directory, request, caller()));
    }

    @Override
    int turn() throws IOException {
        final Answer.Promoted result;
        try {
            result = promotion.poll();
        } catch (final StoreException e) {
            if (isAudited()) {
                checkRefusal(e.getMessage());
            }
            throw e;
        }
        if (result != null
                && isAudited()
                && result.isChanged()
                && request instanceof Request.Promote // a drill promises nothing about the frames of other sites
                && !world.setAudit.wasElected(host, result.epoch()) // the arbiter has come first
                && result.epoch().cause() == StreamEpoch.Cause.TAKE_OVER
                && parent.equals(host.holdings.reign.parent)) {
            checkLoss(result);
        }
        return result == null ? 0 : -1;
    }

    private boolean isAudited() {
        world.roles.observe(host);
        return !mount.isKilled() && !world.roles.isRolledBack();
    }

    private void checkRefusal(final String refusal) {
        final boolean namesOriginal = refusal.contains("is still the original");
        if (namesOriginal && !hadOriginal && !hasOriginal()) {
            world.fail(this + " names an original, but there is none: " + refusal);
        } else if (refusal.contains("as soon as possible") || refusal.contains(StreamList.NAME + ": ")) {
            // A refusal of the list does not answer the request of this stream, which an earlier command can have left.
            world.trace(this + ": the services continue");
        } else if (namesOriginal || (refusal.contains("is not promoted") && !refusal.contains("handed over"))) {
            world.siteAudit.onFinalRefusal(host, refusal);
        }
    }

    private void checkLoss(final Answer.Promoted result) {
        final String output = result.missing() + " " + result.warnings();
        world.trace(this + ": " + output);
        if (result.missing().isEmpty() && world.siteAudit.knowsLoss(host, parent)) {
            world.fail(this + " reports no loss, although the site has logged that it lacks frames");
        }
        final long end = result.epoch().firstNumber();
        // A damaged last frame makes that number too low, although the site keeps the frame.
        final boolean isExact = !host.holdings.isDamaged;
        counts.forEach((other, count) -> {
            if (count > end
                    && (isExact || other.holdings.frameEnd() > result.epoch().sequence())
                    && isWitness(other)
                    && isKnown(other)
                    && !isNamed(other, output)
                    && !output.contains("no other site was asked")) {
                world.fail(this + " gives up the messages " + end + " to " + (count - 1) + " of " + other
                        + ", and does not name that site");
            } else if (count > end
                    && other.holdings.frameEnd() > result.epoch().sequence()
                    && !isNamed(other, result.warnings().toString())
                    && couldSend(other, result.epoch().sequence())) {
                world.fail(this + " gives up the frames from " + result.epoch().sequence() + " on, although " + other
                        + " has them and has answered");
            }
        });
    }

    /** Returns whether a copy with trusted frames was connected during the whole command. A command that has timed out is excused. */
    private boolean couldSend(final Host other, final long next) {
        return world.nowMs() - startMs < STALL_MS
                && isWitness(other)
                && other.holdings.state.role() instanceof SiteRole.Copy
                && other.holdings.state.first <= next
                && !other.isDrilled
                && !other.holdings.isRelayed
                && host.holdings.staleSegment == null
                && !world.siteAudit.hasTwinMessage(other)
                && !world.siteAudit.hasTwinMessage(host)
                && connections.stream().anyMatch(channel -> channel.peerHost.equals(other) && !channel.isEnded());
    }

    /** A site is known if it is in the list of peers, or has been connected during the whole command. */
    private boolean isKnown(final Host other) {
        final List<ServiceProgram> services = host.running(ServiceProgram.class);
        return (startPeers.contains(other) && services.stream().allMatch(service -> service.peers.contains(other)))
                || acceptedChannels().stream()
                        .anyMatch(channel -> channel.peerHost.equals(other) && startChannels.contains(channel));
    }

    private static boolean isNamed(final Host other, final String output) {
        return other.names.stream()
                .anyMatch(name ->
                        Pattern.compile("\\b" + name + "\\b").matcher(output).find());
    }
}
