package io.venation.link.internal.peer;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Trust;
import io.venation.link.internal.wire.FollowRequest;
import io.venation.session.SessionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Contains the {@link Peer}s of one journal, and lets each site count once. One thread. */
public final class Peers {
    /** A refused process tries again at least every 5 s. */
    private static final long DUPLICATE_NS = TimeUnit.SECONDS.toNanos(20);

    private static final int PROCESS_LIMIT = 4 * JournalControl.PEER_LIMIT;

    /** One process of a site. */
    private static final class Instance {
        final long id;
        final Identity identity;

        long lastRequest;

        /** How often it has made a request after a later process of the same site. */
        int returnCount;

        Instance(final long id, final Identity identity) {
            this.id = id;
            this.identity = identity;
        }

        /** One request can have been on its way while the process ended. */
        boolean hasOutlivedOthers() {
            return returnCount > 1;
        }
    }

    public final OwnSite own;

    final Environment env;
    final Path directory;
    final String stream;
    final JournalControl control;
    final Consumer<String> log;

    private final Map<String, Peer> byName = new LinkedHashMap<>();
    private final List<Follower> followers = new ArrayList<>();

    /** The processes that have requested the stream, in the order of their first request. */
    private final List<Instance> processes = new ArrayList<>();

    private long requestCount;

    /** By name: when two processes have last claimed to be that site. */
    private final Map<String, Long> duplicatesNs = new HashMap<>();

    public Peers(
            final Environment env,
            final Path directory,
            final String stream,
            final JournalControl control,
            final Consumer<String> log) {
        this.env = env;
        this.directory = directory;
        this.stream = stream;
        this.control = control;
        this.log = log;
        own = new OwnSite(directory, control);
    }

    /** Returns the site with a name. It gets an entry only when it needs one. */
    public Peer named(final String name) {
        return byName.computeIfAbsent(name, _ -> new Peer(this, name));
    }

    /** Reads the sites of the control file, also the unreachable ones, and drops all others. */
    public List<Peer> list() {
        final List<Peer> listed = control.peers().stream()
                .map(entry -> named(entry.name()).at(entry))
                .toList();
        byName.values().retainAll(listed);
        duplicatesNs.values().removeIf(timeNs -> env.clock().nanoTime() - timeNs >= DUPLICATE_NS);
        listed.forEach(peer -> peer.clear(Alert.DUPLICATE));
        return listed;
    }

    boolean runsTwice(final Peer peer) {
        return duplicatesNs.containsKey(peer.name);
    }

    /** Returns whether a site has a lane from this one. */
    public boolean isFollower(final String name) {
        return followers.stream().anyMatch(follower -> follower.peer.name.equals(name));
    }

    /**
     * Notes a request. A new process of a site usually follows a restart. If the earlier one keeps returning, both run. That one then keeps
     * its lane, and this method throws for the later one.
     */
    public void admit(final Peer peer, final FollowRequest request) {
        final Identity identity = peer.identity(request.site());
        final List<Instance> same = processes.stream()
                .filter(other -> other.identity.overlaps(identity))
                .toList();
        final Instance asker = same.stream()
                .filter(other -> other.id == request.process())
                .findAny()
                .orElseGet(() -> new Instance(request.process(), identity));
        final int index = same.indexOf(asker);
        final long former = asker.lastRequest;
        asker.lastRequest = ++requestCount;
        if (index < 0) {
            processes.add(asker);
            processes.subList(0, Math.max(0, processes.size() - PROCESS_LIMIT)).clear();
            return;
        }
        for (final Instance earlier : same.subList(0, index)) {
            if (earlier.hasOutlivedOthers()
                    && followers.stream().anyMatch(follower -> follower.process == earlier.id)) {
                onDuplicate(named(earlier.identity.name()));
                throw new SessionException(Alert.DUPLICATE.text(peer.name, stream));
            }
        }
        if (same.stream().skip(index + 1L).anyMatch(later -> later.lastRequest > former)) {
            asker.returnCount++;
            if (asker.hasOutlivedOthers()) {
                onDuplicate(peer);
            }
        }
    }

    private void onDuplicate(final Peer peer) {
        duplicatesNs.put(peer.name, env.clock().nanoTime());
        peer.alert(Alert.DUPLICATE);
    }

    /** Registers a lane that begins at a frame. It replaces the former lane of the site. */
    public Follower enter(final Peer peer, final FollowRequest request, final long next) throws IOException {
        final Follower added = new Follower(this, peer, request, next);
        followers.stream()
                .filter(other -> other.identity.overlaps(added.identity))
                .forEach(Follower::replace);
        followers.removeIf(Follower::isReplaced);
        control.notePeer(false);
        followers.add(added);
        return added;
    }

    public void leave(final Follower follower) {
        followers.remove(follower);
    }

    /** Identifies a site by its report, unless it has a lane. */
    void introduce(final Peer peer, final Identity identity) throws IOException {
        if (followers.stream().noneMatch(other -> other.identity.overlaps(identity))) {
            identify(peer, identity);
        }
    }

    /**
     * Removes the earlier entries of a site durably, before its present one counts. An entry without an identity can be one of them, and so
     * can each directory from which the site has moved. Those count again with their next report.
     */
    void identify(final Peer peer, final Identity identity) throws IOException {
        final long directoryTag = identity.directory();
        final long keyTag = identity.key();
        final PeerStatus entry = peer.entry();
        if (entry.isIdentified() && !entry.sharesIdentity(directoryTag, Trust.NO_KEY) && !entry.isSource()) {
            entry.durable(0, entry.heardMs()); // another directory has confirmed those frames
        }
        final List<PeerStatus> entries = control.peers();
        for (final PeerStatus other : entries) {
            if (other.isSameEntry(entry)) {
                continue;
            }
            if (other.name().equals(entry.name())) { // damage has changed one of the names
                other.remove();
                continue;
            }
            final boolean isKnown = other.isIdentified()
                    && (keyTag == Trust.NO_KEY || env.trust().key(other.name()) != Trust.NO_KEY);
            if (other.sharesIdentity(directoryTag, keyTag)) {
                log.accept("the site " + PrintableText.of(other.name()) + " is now called " + peer.name);
                other.remove();
            } else if (other.confirmed() > 0 && (isKnown ? identity.descendsFrom(other) : entry.confirmed() == 0)) {
                other.durable(0, other.heardMs());
            }
        }
        control.force();
        entry.identify(directoryTag, keyTag);
    }
}
