package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.read.MessageSearch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Names the frames that a journal is known to lack. Other sites can have later ones. */
final class Losses {
    /** The end of the frames and messages that a site had at some time. The count of messages can be -1. */
    record Claim(String site, long end, long messageCount, long timeMs) {}

    private Losses() {}

    /** Returns an empty text if neither the control file nor one of the given claims shows further frames. */
    static String describe(
            final Path directory, final JournalControl control, final FrameKernels kernels, final List<Claim> reported)
            throws IOException {
        final long own = control.written();
        final Map<String, Claim> claims = new TreeMap<>();
        Stream.concat(
                        reported.stream(),
                        control.peers().stream()
                                .map(peer -> new Claim(
                                        peer.name(),
                                        peer.isSource() ? peer.durable() : peer.confirmed(),
                                        peer.messageCount(),
                                        peer.heardMs())))
                .filter(claim -> claim.end() > own)
                .forEach(claim ->
                        claims.merge(claim.site(), claim, (one, other) -> one.end() >= other.end() ? one : other));
        if (claims.isEmpty()) {
            try (JournalReader reader = new JournalReader(directory, control, kernels)) {
                return control.expectedEnd() > own || reader.lacksLastFrame()
                        ? "the disk has lost frames before frame " + Math.max(own, control.expectedEnd())
                        : "";
            }
        }
        final List<String> parts = new ArrayList<>();
        try (MessageSearch search = new MessageSearch(directory, control, kernels)) {
            for (final Claim claim : claims.values()) {
                final long messageCount = claim.messageCount() < 0
                        ? 0
                        : claim.messageCount() - search.endBefore(own).number();
                parts.add(String.format(
                        Locale.ROOT,
                        "%s%s that %s had at %s",
                        messageCount > 0 ? count(messageCount, "message") + " in " : "",
                        count(claim.end() - own, "frame"),
                        PrintableText.of(claim.site()),
                        Instant.ofEpochMilli(claim.timeMs()).truncatedTo(ChronoUnit.SECONDS)));
            }
        }
        return "this site lacks " + String.join(", and ", parts);
    }

    /** Returns whether an original needs a new epoch, to give up lost frames or to outrank a rival. */
    static boolean needsEpoch(final Path directory, final JournalControl control, final FrameKernels kernels)
            throws IOException {
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            return control.expectedEnd() > control.durable()
                    || (control.state().members != null
                            && control.state().members.size() == 0)
                    || reader.lacksLastFrame()
                    || control.peers().stream()
                            .map(PeerStatus::alert)
                            .anyMatch(alert ->
                                    alert == Alert.CONFLICT || alert == Alert.TWIN || alert == Alert.ROLLED_BACK);
        }
    }

    private static String count(final long count, final String unit) {
        return String.format(Locale.ROOT, "%,d %s%s", count, unit, count == 1 ? "" : "s");
    }

    /** Returns the last sentence of a refusal. */
    static String adviseForce(final String missing) {
        return ". If the original is lost, add --force"
                + (missing.isEmpty() ? ", which gives up what it had not replicated" : ", although " + missing);
    }
}
