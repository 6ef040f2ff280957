package io.venation.metrics;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Defines each metric. A name that ends with {@code _total} belongs to a counter, which never falls while its process runs. */
public enum Metric {
    SENT_FRAMES_TOTAL("sent frames", "Frames that streams have sealed or passed on, or that a node has sent."),
    SENT_BYTES_TOTAL("sent payload", "Payload of the sent frames."),
    BACK_PRESSURE_TOTAL("back-pressure", "Attempts to send that have met a full stream or queue."),
    VERIFIED_FRAMES_TOTAL("verified frames", "Received frames that matched their receipts or digests."),
    VERIFIED_BYTES_TOTAL("verified payload", "Payload of the verified frames."),
    UNVERIFIED_FRAMES_TOTAL("unverified frames", "Frames that an application has received without verification."),
    REJECTED_FRAMES_TOTAL("rejected frames", "Received frames that failed a check, by reason."),
    UDP_SENT_BYTES_TOTAL("sent by UDP", "Bytes that Aeron counts as sent."),
    UDP_RECEIVED_BYTES_TOTAL("received by UDP", "Bytes that Aeron counts as received."),
    TLS_SENT_BYTES_TOTAL("sent by TLS", "Bytes of the messages that a node has sent to other nodes and to users."),
    TLS_RECEIVED_BYTES_TOTAL("received by TLS", "Bytes of the messages that a node has received from them."),
    REFUSED_DATAGRAMS_TOTAL("refused datagrams", "Datagrams that were forged, repeated or invalid for Aeron."),
    DRIVER_ERRORS_TOTAL("errors of the driver", "Errors that the media driver has counted."),
    TERM_BYTES("shared memory", "Memory of the media driver, mostly for the terms of streams."),
    SESSIONS_TOTAL("ended sessions", "Transfers and readers of a store that have ended, by result."),

    LINK_WRITTEN_FRAMES_TOTAL("written frames", "Sequence of the next frame of the link."),
    LINK_DURABLE_FRAMES_TOTAL("durable frames", "Sequence of the first frame that is not durable at this site."),
    LINK_ROLE("role", "1 for the role of this site, and 0 for the others."),
    LINK_EPOCH("epoch", "Number of the epoch of this site."),
    LINK_DAMAGED_SEGMENTS("damaged segments", "Segments with known damage that is not repaired yet."),
    LINK_MISSING_FRAMES("missing frames", "Frames at the end of the journal that were durable and are missing."),
    LINK_SCRUB_AGE_SECONDS("since the last scrub", "Time since all frames of the journal were verified."),
    LINK_ALONE("alone", "1 while in-sync and acks=all wait for no other site, after link promote --alone, else 0."),
    LINK_COPIES(
            "copies", "At an original: the other sites that are connected, or have confirmed frames in this epoch."),
    LINK_IN_SYNC_SITES(
            "sites in sync", "At an original with an arbiter: the size of the in-sync set, 0 if it is not recorded."),
    LINK_ARBITER_UP("arbiter", "1 if the site can use its arbiter, else 0."),
    LINK_FAILOVER_PAUSED("failover paused", "1 while the operator has paused automatic failover, else 0."),
    LINK_GAPS("recorded gaps", "Gaps that an operator has recorded in the last 64 epochs."),
    LINK_TAILS(
            "tails",
            "Directories with messages that a rewind or a restart has removed, until an operator deletes them."),
    LINK_CREDENTIAL_WARNINGS(
            "warnings about credentials",
            "Certificates that expire soon or have expired, and changed files of credentials that are invalid."),
    LINK_GAP_NOTES("notes of gaps", "Notes in the journal about certain or possible gaps in the input of the writer."),
    LINK_TIME_AHEAD_SECONDS("time ahead", "By how much the time of the last message is ahead of the clock."),
    LINK_UNREPLICATED_DELETED_TOTAL("deleted unreplicated", "Messages that were deleted before a site had them."),
    LINK_UNREAD_DELETED_TOTAL("deleted unread", "Messages that were deleted before a consumer had read them."),
    LINK_BEHIND_FRAMES("frames to copy", "Frames that the source has announced, and that this copy lacks."),
    LINK_BEHIND_MESSAGES("messages to copy", "Messages in the frames that this copy lacks; frames in a byte stream."),
    LINK_BEHIND_SECONDS("time to copy", "Age of the last frame of this copy while it lacks later ones."),
    LINK_PEER_ALERT("alert", "1 if an operator must resolve a disagreement with the other site, else 0."),
    LINK_PEER_IN_EPOCH("in this epoch", "1 if the other site has seen the epoch of this one, else 0."),
    LINK_CONNECTED("connected", "1 if the other site is connected, else 0."),
    LINK_STALLED("stalled", "1 if frames wait for a connected site, and the copy does not advance, else 0."),
    LINK_OVER_TCP("over TCP", "1 if the connection to the other site uses TCP instead of UDP, else 0."),
    LINK_LAG_FRAMES("frames behind", "Frames of this site that are not durable at the other one."),
    LINK_LAG_MESSAGES("messages behind", "Messages that are not durable at the other site; frames in a byte stream."),
    LINK_LAG_SECONDS("time behind", "Age of the oldest frame that is not durable at the other site."),
    LINK_LOSS_RATIO("lost", "Share of the data that the line has lost since the connection began."),
    LINK_RATE_BYTES_PER_SECOND("rate", "Rate of the last second, with all headers."),
    LINK_CAPACITY_BYTES_PER_SECOND("capacity", "Rate that the line carries, as far as it is known."),
    LINK_CONSUMER_LAG("unread", "Durable messages after the position of a consumer; frames in a byte stream."),
    LINK_CONSUMER_LAG_SECONDS("unread for", "Age of the oldest data that a consumer has not committed."),
    LINK_CONSUMER_BLOCKED("blocked consumer", "1 if a consumer cannot continue at its position, else 0."),
    ROUND_TRIP_SECONDS("round trip", "Round trip to another site, or to a neighbour of a node."),

    NODES("nodes", "Nodes of the network, by state."),
    LYING_NODES("lying nodes", "Nodes that have provably lied to members of the ledger."),
    LEDGER_HEIGHT("height of the ledger", "Height of the latest certified state that this node knows."),
    LEDGER_UNCOPIED_HEIGHTS("heights to copy", "Certified heights that this node knows, but cannot read yet."),
    LEDGER_LAG_HEIGHTS("heights behind", "Certified heights that another node did not know at its last report."),
    LEDGER_WAITING_COMMANDS("waiting commands", "Commands of this node that have no outcome yet."),
    STORE_FRAMES("stored frames", "Frames that this node stores for the network."),
    STORE_COPIED_FRAMES_TOTAL("copied frames", "Frames that this node has copied from others."),
    STORE_INCOMPLETE_FRAMES("frames with few copies", "Frames of the network that have too few copies."),
    STORE_UNWRITABLE_SHARDS("unwritable shards", "Shards of which too few nodes run to store a frame."),

    DISK_FREE_BYTES("free on the disk", "Space that the command can still use on the disk of its directory."),
    DISK_SIZE_BYTES("size of the disk", "Size of the disk that has the directory of the command."),
    CPU_SECONDS_TOTAL("processor time", "Processor time of the process."),
    UPTIME_SECONDS("running for", "Time since the command began to serve."),

    SENT_MESSAGES_TOTAL("sent messages", "Messages that the publications of a plane have passed to Aeron."),
    RECEIVED_MESSAGES_TOTAL("received messages", "Messages that the subscriptions of a plane have delivered."),
    LOST_MESSAGES_TOTAL("lost messages", "Messages that are missing between those that a subscription has received."),
    MESSAGE_LOSSES_TOTAL("losses of messages", "Losses that subscriptions have reported, by reason."),

    LINK_MESSAGES_TOTAL("durable messages", "Messages that are durable at this site; frames in a byte stream."),
    LINK_FSYNC_SECONDS("fsync", "Duration of the fsyncs of new frames."),
    LINK_COMMIT_SECONDS(
            "commit", "Time from the write of a frame at the original until the required sites have confirmed it.");

    /** Tells what the values of a metric measure. */
    public enum Unit {
        /** A number of things. */
        COUNT,
        /** Bytes. */
        BYTES,
        /** Bytes per second. */
        BYTES_PER_SECOND,
        /** Seconds. */
        SECONDS,
        /** From 0 to 1. */
        RATIO
    }

    private static final String COUNTER_ENDING = "_TOTAL";
    private static final Map<String, Metric> BY_FAMILY =
            Stream.of(values()).collect(Collectors.toMap(Metric::family, metric -> metric));

    private final String title;
    private final String help;

    Metric(final String title, final String help) {
        this.title = title;
        this.help = help;
    }

    /** Returns the name in all exports, for example {@code venation_sent_frames_total}. */
    public String exportedName() {
        return "venation_" + name().toLowerCase(Locale.ROOT);
    }

    /** Returns the name in the model of Prometheus, which appends the ending of a counter itself. */
    String family() {
        return exportedName().replaceFirst("_total$", "");
    }

    static Metric ofFamily(final String family) {
        return BY_FAMILY.get(family);
    }

    /** Returns a few words for a table or a chart. */
    public String title() {
        return title;
    }

    /** Returns one sentence. */
    public String help() {
        return help;
    }

    /** Returns true for a counter, and false for a gauge or a histogram. */
    public boolean isCounter() {
        return name().endsWith(COUNTER_ENDING);
    }

    /** Returns true for a histogram. */
    public boolean isHistogram() {
        return this == LINK_FSYNC_SECONDS || this == LINK_COMMIT_SECONDS;
    }

    /** Returns the unit with which the name ends. */
    public Unit unit() {
        for (final Unit unit : Unit.values()) {
            if (name().endsWith("_" + unit + (isCounter() ? COUNTER_ENDING : ""))) {
                return unit;
            }
        }
        return Unit.COUNT;
    }
}
