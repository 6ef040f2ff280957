package io.venation.link.internal.sim;

import io.venation.journal.internal.JournalFork;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.sim.Messages.Message;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What the audit knows about the journal of one site. It reads the messages from the disk, without the code under test. */
final class Holdings {
    private static final String SEGMENT_PREFIX = Host.DIRECTORY + "/frames-";
    private static final Pattern RESTART_STATE =
            Pattern.compile(Host.DIRECTORY + "/(?:restarting|before)-(\\d+)/state-0");

    /** The ids of all messages that were ever durable here. */
    final BitSet everDurable = new BitSet();

    final ReaderProgram.Memory consumer = new ReaderProgram.Memory(false);

    /** The stored state, and its reign. Both are null without a journal. */
    SiteState state;

    Reign reign;

    /** The reign that a loss of power would leave, or null. */
    Reign durableReign;

    boolean isDamaged;

    /** The last segment that it has got from an earlier reign, or null. Only an original can show that those frames are wrong. */
    String staleSegment;

    /** The ids that only such segments have brought back. A report of the site says nothing about them. */
    final BitSet staleIds = new BitSet();

    /** Whether its last source is a read-only site, or is behind one. */
    boolean isRelayed;

    /** The ids that it has reported to any other source. Only they may return to the original without a proof. */
    final BitSet unrelayed = new BitSet();

    /** The reign of the writers here, since the site got a copy of the original's directory. Otherwise null. */
    Reign twinReign;

    /** How often the whole directory was replaced. */
    int replacementCount;

    /** The first kept frame when the retention began to wait. */
    long heldFrom;

    /** The number of the first message that had not expired then. */
    long heldNumber;

    /** Until this time, a running writer may not have repaired the control file. */
    long hiddenUntilMs;

    /** The messages in one version of a segment. */
    private record Scan(Object version, BitSet ids) {}

    private final Host host;
    private final LinkWorld world;
    private final Messages messages;
    private final Set<String> gaps = new HashSet<>();

    /** The ids and the lengths of the segments that were read since the last {@link #rescan}. */
    final BitSet present = new BitSet();

    private final Map<String, Scan> scanned = new HashMap<>();

    /** The site has shown that the messages before this number are durable. */
    private long count;

    private long generation;

    Holdings(final Host host, final LinkWorld world) {
        this.host = host;
        this.world = world;
        messages = world.messages;
    }

    static boolean isSegment(final String file) {
        return file.startsWith(SEGMENT_PREFIX);
    }

    static boolean isPending(final String file) {
        return file.startsWith(Host.DIRECTORY + "/pending-");
    }

    static long firstSequence(final String segment) {
        return Long.parseLong(segment.substring(SEGMENT_PREFIX.length()));
    }

    /** Reads the durable content of the segments that have changed. */
    void scan() {
        for (final String file : host.disk.files(Host.DIRECTORY)) {
            if (isSegment(file) || isPending(file)) {
                scan(file);
            } else {
                noteRestart(file);
            }
        }
        everDurable.or(present);
    }

    private void scan(final String file) {
        final Object version = host.disk.durableVersion(file);
        if (version == null) {
            return;
        }
        if (!scanned.containsKey(file) || !scanned.get(file).version().equals(version)) {
            scanned.put(file, new Scan(version, new BitSet()));
            messages.find(host.disk.readDurable(file), scanned.get(file).ids());
        }
        present.or(scanned.get(file).ids());
    }

    /** The journal that a restart saves ends at the first frame that the site leaves out. */
    private void noteRestart(final String file) {
        if (!file.endsWith("/state-0")) {
            return;
        }
        final Matcher name = RESTART_STATE.matcher(file);
        final SiteState saved =
                name.matches() && !gaps.contains(name.group(1)) ? StoredState.decode(host.disk.read(file)) : null;
        if (saved != null) {
            gaps.add(name.group(1));
            world.siteAudit.onGap(host, saved.end.sequence());
        }
    }

    /** Returns whether a restart has made a segment the first one. */
    boolean restartsAt(final String segment) {
        return gaps.contains(segment.substring(SEGMENT_PREFIX.length()));
    }

    /** Also drops the messages that are no longer present. */
    void rescan() {
        present.clear();
        scan();
    }

    /** Notes that the site has reported the frames before a sequence as durable. */
    void onReport(final long frameEnd) {
        for (int id = present.length() - 1; id >= 0; id = present.previousSetBit(id - 1)) {
            if (messages.get(id).frameEnd <= frameEnd && !staleIds.get(id)) {
                onDurable(messages.get(id));
                return;
            }
        }
    }

    void onDurable(final Message message) {
        count = Math.max(count, message.number + 1);
    }

    /** Lowers the known end to the forks that the site has recorded since the last call. */
    void passForks() {
        try {
            final long known = generation;
            generation = 0; // a loss of power can remove a fork
            for (final JournalFork fork : JournalFork.list(host.directory())) {
                generation = fork.generation();
                count = generation > known ? Math.min(count, fork.messageNumber()) : count;
                if (generation > known && (isDamaged || world.siteAudit.hasTwinMessage(host))) {
                    // Wrong frames need a rewind within an epoch, and the shared consumer must read their replacements.
                    world.consumerAudit.beforeCommit(host, fork.messageNumber());
                }
            }
        } catch (final IOException _) {
            // a fork that cannot be read excuses nothing
        }
    }

    /** Returns whether a stream that ends before a number is shorter than this site has been, without a recorded fork. */
    boolean exceeds(final long end) {
        if (end < count) {
            passForks();
        }
        return end < count && !(reign != null && reign.isRolledBack && reign.host.equals(host));
    }

    boolean isOriginal() {
        return state != null && state.isWritable();
    }

    boolean isTwin() {
        return twinReign != null
                && twinReign.parent.equals(reign)
                && !state.role().isCopy();
    }

    /** Returns whether a frame is in a kept segment that is not the last one. */
    boolean keeps(final long sequence) {
        final TreeSet<Long> starts = host.disk.files(Host.DIRECTORY).stream()
                .filter(Holdings::isSegment)
                .map(Holdings::firstSequence)
                .collect(Collectors.toCollection(TreeSet::new));
        final Long start = starts.floor(sequence);
        return sequence >= state.first && start != null && starts.higher(sequence) != null;
    }

    /** Returns the end of the frames with the messages that are durable here. */
    long frameEnd() {
        scan();
        return present.isEmpty() ? 0 : messages.get(present.length() - 1).frameEnd;
    }

    long count() {
        return count;
    }

    /** Expects nothing of the former content. */
    void forget() {
        world.consumerAudit.forget(host);
        replacementCount++;
        count = 0;
        generation = 0;
        durableReign = null;
    }
}
