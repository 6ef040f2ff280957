package io.venation.link;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.ConsumerPositions;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.StreamSettings;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.CredentialWatch;
import io.venation.link.internal.site.Drills;
import io.venation.link.internal.site.OneDisk;
import io.venation.link.internal.write.MessageWriter;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Describes a stream at one site and one moment, for {@code link status}, the page and the metrics. {@link ConsumerStatus} describes its
 * consumers.
 *
 * @param role                of this site.
 * @param epoch               number of its epoch, 0 until the first promotion.
 * @param epochId             tells two epochs with one number apart.
 * @param damagedSegments     that a scrub or a reader has found, and that are not repaired yet.
 * @param missingFrames       at the end of the journal, which were durable here. Until a writer or sink has opened a truncated journal, it is 1.
 * @param scrubbedMs          end of the last complete scrub, in ms since 1970; 0 if there was none.
 * @param gaps                that {@code link gap} has recorded among the kept frames.
 * @param tails               the journals with the messages that a rewind or a restart has removed, until the operator deletes them.
 * @param behind              what the source of a copy has announced, and this site lacks. Its time is an upper bound.
 * @param aheadMs             by how much the time of the last message is ahead of the clock, ≥ 0.
 * @param unreplicatedDeleted messages that the retention has deleted before a site had them.
 * @param unreadDeleted       messages that it has deleted before a consumer had read them.
 * @param sites               all other sites that this one knows.
 * @param warnings            one line for each problem, with its remedy.
 */
public record StreamStatus(
        Role role,
        long epoch,
        UUID epochId,
        long damagedSegments,
        long missingFrames,
        long scrubbedMs,
        List<Gap> gaps,
        List<Path> tails,
        Lag behind,
        long aheadMs,
        long unreplicatedDeleted,
        long unreadDeleted,
        List<Peer> sites,
        List<String> warnings) {
    /** The warning after {@code link promote --alone}, at a site without an arbiter. */
    public static final String ALONE_WARNING = OneDisk.WARNING;

    /** A journal takes its space in steps of up to this length. */
    private static final long FULL_BYTES = 256 * 1024;

    /** Tells whether a site takes writers. */
    public enum Role {
        /** The frames originate here. */
        ORIGINAL,
        /** The writer has stopped, because another site is being promoted. */
        HANDING_OVER,
        /** This former original knows a later epoch, but does not follow it yet. */
        SUPERSEDED,
        /** The frames come from another site. */
        COPY;

        /** Returns the word for JSON and labels. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Tells in which direction frames flow between this site and another one. */
    public enum Relation {
        /** This site follows the other one. */
        SOURCE,
        /** The other site follows this one. An original expects that of each site that it knows. */
        SINK,
        /** This copy only knows the other site. */
        NONE
    }

    /**
     * Measures the data that a site lacks.
     *
     * @param frames   that are not durable there.
     * @param messages that end in these frames. In a byte stream, each frame counts as one.
     * @param ms       age of the oldest of them.
     */
    public record Lag(long frames, long messages, long ms) {
        static final Lag NONE = new Lag(0, 0, 0);
    }

    /**
     * Names a recorded gap.
     *
     * @param epoch      number of the epoch that it began.
     * @param firstFrame the first frame that was given up.
     */
    public record Gap(long epoch, long firstFrame) {}

    /**
     * Describes another site.
     *
     * @param entry        has the name and the figures of the line, while the control file is open.
     * @param connection   to the site.
     * @param relation     to this site.
     * @param durable      end of the frames that a sink has confirmed in this epoch, or that a source has announced.
     * @param lag          frames of this site that a sink lacks.
     * @param hasSeenEpoch false if the site can still acknowledge for an earlier original.
     * @param alert        a disagreement with its remedy, or an empty text.
     */
    public record Peer(
            PeerStatus entry,
            SiteStatus connection,
            Relation relation,
            long durable,
            Lag lag,
            boolean hasSeenEpoch,
            String alert) {}

    /**
     * Reads the status. Any thread of any process.
     *
     * @param directory of the journal.
     * @param control   its control file.
     * @param nowMs     ms since 1970.
     * @return the status.
     * @throws IOException if the disk fails.
     */
    public static StreamStatus of(final Path directory, final JournalControl control, final long nowMs)
            throws IOException {
        final SiteState state = control.state();

        final long missingFrames = missingFrames(directory, control);
        final long damagedSegments =
                Math.max(control.get(Gauge.DAMAGED_SEGMENTS), control.damaged() == JournalControl.NOT_DAMAGED ? 0 : 1);
        try (PeerSurvey survey = new PeerSurvey(directory, control, state, nowMs)) {
            final List<Peer> sites = survey.peers();
            final long aheadMs = survey.aheadMs();
            final List<String> warnings = new ArrayList<>();
            if (missingFrames > 0 || damagedSegments > 0) {
                warnings.add((missingFrames > 0 ? "durable frames are missing at the end" : "frames are damaged")
                        + ". A running link fetches them from another site. For the next step, run: venation link verify "
                        + directory);
            }
            final List<Path> tails = SavedTail.list(directory);
            tails.forEach(tail -> warnings.add(tailWarning(tail)));
            if (isDiskFull(directory)) {
                warnings.add("the disk is full, so this site can store no further messages. Free space");
            }
            if (state.role().fence() != null) {
                warnings.add(
                        "another site has taken the stream over, in epoch "
                                + state.role().fence().text()
                                + ". This site acknowledges nothing until it follows that one. `venation link run` does that by itself if it reaches that site as a --peer, unless another warning says why not");
            }
            if (state.role().grant() != null && state.role().fence() == null) {
                warnings.add(
                        "this site has handed the stream over, and knows no new original yet. If that lasts, run `venation link promote` again at the other site");
            }
            if (state.lineage.drill() != null) {
                warnings.add(Drills.WARNING);
            } else if (Watermark.isAlone(state)) {
                warnings.add(OneDisk.warning(state));
            } else if (state.isWritable() && state.countedSites() > 0 && sites.isEmpty()) {
                warnings.add(
                        "no other site copies this stream, so writers, readers and the retention wait. Start one with this stream, and give it the permission to read it. "
                                + (state.hasPeer
                                        ? OneDisk.advice(directory, state)
                                        : "Or write with the default acknowledgement"));
            }
            if (state.members != null) {
                addArbiterWarnings(warnings, state);
            }
            sites.forEach(site -> addWarnings(warnings, site, state));
            addConsumerWarnings(warnings, directory, control);
            warnings.addAll(CredentialWatch.warningsOf(directory));
            if (aheadMs > MessageWriter.CLOCK_TOLERANCE_MS) {
                warnings.add(MessageWriter.clockWarning(aheadMs));
            }
            return new StreamStatus(
                    role(state),
                    state.epoch().number(),
                    state.epoch().id(),
                    damagedSegments,
                    missingFrames,
                    control.get(Gauge.SCRUBBED_MS),
                    gaps(state),
                    tails,
                    survey.behind(),
                    aheadMs,
                    control.get(Gauge.UNREPLICATED_DELETED),
                    control.get(Gauge.UNREAD_DELETED),
                    sites,
                    List.copyOf(warnings));
        }
    }

    /** The gaps of releases up to 0.3.0 have begun epochs. */
    private static List<Gap> gaps(final SiteState state) {
        return Stream.concat(
                        state.lineage.epochs().stream()
                                .filter(epoch -> epoch.cause() == StreamEpoch.Cause.GAP)
                                .map(epoch -> new Gap(epoch.number(), epoch.sequence())),
                        state.gaps.gaps().stream()
                                .filter(gap -> gap.reach() > state.first)
                                .map(gap -> new Gap(gap.epoch(), gap.first())))
                .toList();
    }

    private static String tailWarning(final Path tail) {
        return (SavedTail.isBeforeRestart(tail)
                        ? "a restart has moved the earlier messages to " + tail
                                + ". Delete that directory when you no longer need them"
                        : "a rewind has moved messages out of the stream, into the tail " + tail
                                + ". Write again what you need, and then delete that directory")
                + ". To see them: venation link read " + tail;
    }

    /** Asks no {@link java.nio.file.FileStore}, because each reads the table of mounts. */
    private static boolean isDiskFull(final Path directory) {
        return directory.getFileSystem().equals(FileSystems.getDefault())
                && directory.toFile().getUsableSpace() < FULL_BYTES
                && directory.toFile().getTotalSpace() > 0;
    }

    private static long missingFrames(final Path directory, final JournalControl control) throws IOException {
        final long expectedEnd = control.expectedEnd(); // before the durable end, which a writer raises first
        try (JournalReader reader = new JournalReader(directory, control, Kernels.select())) {
            return Math.max(expectedEnd - control.durable(), reader.lacksLastFrame() ? 1 : 0);
        }
    }

    private static Role role(final SiteState state) {
        if (state.role().isCopy()) {
            return Role.COPY;
        }
        if (state.isWritable()) {
            return Role.ORIGINAL;
        }
        return state.role().fence() == null ? Role.HANDING_OVER : Role.SUPERSEDED;
    }

    private static void addArbiterWarnings(final List<String> warnings, final SiteState state) {
        final Members members = state.members;
        if (!members.health().problem().isEmpty()) {
            warnings.add("the arbiter cannot be used, so the in-sync set cannot change, and no site takes over: "
                    + members.health().problem());
        }
        if (members.health().isPaused()) {
            warnings.add(
                    "automatic failover is paused, so no site replaces a lost original. To end that: venation link arbiter URL --resume");
        }
        if (state.isDeleted()) {
            warnings.add(
                    "this stream was deleted at its original. Start the site without it, and run `venation link delete` here too");
        } else if (!state.role().leads()) {
            if (!members.health().isMember()) {
                warnings.add(
                        "this site is not in the in-sync set, so it cannot take over. To join, it must catch up and have the permission to promote, and a running original must record it at the arbiter");
            }
        } else if (members.size() == 0 && !Watermark.isAlone(state)) {
            warnings.add(
                    members.generation() == 0 && members.health().isMember()
                            ? "the in-sync set has not confirmed this new stream, so it acknowledges nothing as in-sync. It needs the arbiter, and each site that --min-in-sync requires"
                            : "the arbiter does not name this site as the original, so it acknowledges nothing as in-sync. Another site can have taken over, and can have acknowledged messages that this one lacks. Start the arbiter and the other sites. Only if one of them is lost for good and no site becomes the original, give such messages up: venation link promote --force --alone");
        } else if (!members.health().isMember() && !Watermark.isAlone(state)) {
            warnings.add(
                    "the arbiter has lost the record of this stream, so the in-sync set cannot change, and no site takes over. This site records it again when each peer has answered. If a peer is lost: venation link promote --force --alone");
        } else if (members.health().isIsolated()) {
            warnings.add("this original reaches neither the arbiter nor a member, so another site can have taken over");
        } else if (!members.isComplete() && !Watermark.isAlone(state)) {
            warnings.add("the in-sync set has " + members.size() + " of the " + members.minimum()
                    + " sites of --min-in-sync, so writers are refused or wait");
        } else if (members.size() == 1) {
            warnings.add("only this site is in sync, so an acknowledgement means one disk, and no site can take over");
        }
    }

    private static void addWarnings(final List<String> warnings, final Peer site, final SiteState state) {
        if (!site.alert().isEmpty()) {
            warnings.add(site.alert());
        } else if (!site.hasSeenEpoch() && state.role().fence() == null && state.lineage.drill() == null) {
            warnings.add(
                    site.connection().name() + " has not seen epoch "
                            + state.epoch().text()
                            + ", as far as this site knows. So it can still write or acknowledge in an earlier one. Connect it, or keep writers away from it");
        }
    }

    private static void addConsumerWarnings(
            final List<String> warnings, final Path directory, final JournalControl control) throws IOException {
        if (new SharedFile(directory, control, StreamSettings.NAME).exists()
                && StreamSettings.read(directory, control) == null) {
            warnings.add(
                    "the settings of the topic are damaged, so the retention deletes nothing. The next connection to another site restores them. Or replace them all with Kafka's request AlterConfigs");
        }
        for (final String name : Consumers.names(directory)) {
            if (ConsumerPositions.hidesShared(directory, control, name)) {
                warnings.add("consumer " + name
                        + " is local here, but another site shares it. To merge both: venation link consumer "
                        + directory + " " + name + " --shared");
            }
        }
    }

    /** Returns how many sites copy this one: they are connected, or have confirmed frames in this epoch. */
    public long copyCount() {
        return sites.stream()
                .filter(site -> site.relation() == Relation.SINK
                        && (site.durable() > 0 || site.connection().state() != SiteStatus.State.UNREACHABLE))
                .count();
    }

    /** Returns whether a writer can start here: this site is the original, and has the end of its journal. */
    public boolean isWritable() {
        return role == Role.ORIGINAL && missingFrames == 0;
    }
}
