package io.venation.consensus.internal;

import io.venation.consensus.internal.ConsensusMessage.Progress;
import io.venation.ledger.Epoch;
import io.venation.node.Certificate;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compares the certificates that two members have recorded in an epoch. If the members have decided different blocks, these certificates
 * prove the lies of at least f + 1 others, even if the fork is old.
 *
 * <p>A record is text, so a reader can continue after a damaged line:
 *
 * <pre>
 *   venation-certificates-1 NETWORK EPOCH     id of the ledger and encoded Epoch, both hexadecimal
 *   Base64 of a Progress message              one line for each certificate
 * </pre>
 *
 * <p>Immutable.
 */
public final class Branches {
    private static final String MAGIC = "venation-certificates-1";
    private static final ConsensusCodec CODEC = new ConsensusCodec();

    /**
     * Contains the result of a comparison.
     *
     * @param count    of the certificates in both records.
     * @param evidence one for each member that has lied.
     */
    public record Result(long count, List<Evidence> evidence) {}

    private final Committee committee;
    private final Scope scope;
    private final Predicate<Certificate> signatures;

    Branches(final Committee committee, final Predicate<Certificate> signatures) {
        this.committee = committee;
        this.signatures = signatures;
        scope = committee.scope();
    }

    /**
     * Prepares a comparison.
     *
     * @param header     first line of both records.
     * @param signatures checks the signatures of a certificate.
     * @throws IllegalArgumentException if it is another line.
     */
    public static Branches of(final String header, final Predicate<Certificate> signatures) {
        final String[] words = header.split(" ");
        if (words.length != 3 || !MAGIC.equals(words[0])) {
            throw new IllegalArgumentException("does not begin with " + MAGIC);
        }
        final Epoch epoch = Epoch.parse(HexFormat.of().parseHex(words[2]));
        return new Branches(
                new Committee(Scope.of(Digest.parse(words[1]), epoch), epoch.members(), Committee.TURN_LENGTH),
                signatures);
    }

    /** Returns the first line of a record. */
    public static String header(final Digest network, final Epoch epoch) {
        return MAGIC + " " + network + " " + HexFormat.of().formatHex(epoch.toBytes());
    }

    /** Returns the line for the argument of {@link BlockLog#onCertificate}. */
    public static String line(final Message certificate) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = CODEC.encode(certificate, buffer, 0);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.byteArray(), length));
    }

    /**
     * Compares two records. It reads them side by side, so its memory does not depend on their length. A check of all signatures takes
     * minutes, so the first pass skips most of them. If that pass finds invalid evidence, a second pass checks all.
     *
     * @param one   lines of a member. Those without a certificate have no effect.
     * @param other lines of another member.
     * @return only valid evidence.
     */
    public Result compare(final Iterable<String> one, final Iterable<String> other) {
        final Result unchecked = merge(new Lines(one, false), new Lines(other, false));
        return unchecked.evidence.stream().allMatch(evidence -> evidence.isValid(signatures))
                ? unchecked
                : merge(new Lines(one, true), new Lines(other, true));
    }

    private Result merge(final Lines one, final Lines other) {
        final List<Evidence> found = new ArrayList<>();
        final ByzantineDetector detector = new ByzantineDetector(scope, found::add);
        long count = 0;
        for (; one.next != null || other.next != null; count++) {
            final Lines first = one.next == null || other.next != null && other.round < one.round ? other : one;
            detector.add(first.next.highest());
            if (first.next.timeouts() != null) {
                detector.add(first.next.timeouts());
            }
            first.advance();
        }
        return new Result(count, found);
    }

    /** Reads the certificates of a record. */
    private final class Lines {
        private final Iterator<String> lines;
        private final boolean checksAll;

        /** The next certificate, or null at the end; and its round. */
        private Progress next;

        private long round;

        Lines(final Iterable<String> record, final boolean checksAll) {
            lines = record.iterator();
            this.checksAll = checksAll;
            advance();
        }

        /** Checks the signatures if the round jumps. Otherwise a forged round could stall this record, and hide a fork. */
        void advance() {
            while (lines.hasNext()) {
                next = parse(lines.next());
                if (next != null
                        && isQuorum(next)
                        && (!checksAll && Math.abs((double) next.highest().round() - round) < Committee.TURN_LENGTH
                                || isSigned(next))) {
                    round = next.highest().round();
                    return;
                }
            }
            next = null;
        }
    }

    /** Returns null for a header, and for a damaged line. */
    private static Progress parse(final String line) {
        try {
            final byte[] bytes = Base64.getDecoder().decode(line);
            return (Progress) CODEC.decode(new UnsafeBuffer(bytes), 0, bytes.length);
        } catch (final IllegalArgumentException | ClassCastException e) {
            return null;
        }
    }

    private boolean isQuorum(final Progress line) {
        final BlockCertificate block = line.highest();
        final TimeoutCertificate turn = line.timeouts();
        return (block.equals(committee.startCertificate())
                        || committee.isQuorum(block.votes().stream()
                                .map(Certificate.Vote::node)
                                .toList()))
                && (turn == null
                        || committee.isQuorum(turn.timeouts().stream()
                                .map(TimeoutCertificate.Timeout::node)
                                .toList()));
    }

    private boolean isSigned(final Progress line) {
        final BlockCertificate block = line.highest();
        final TimeoutCertificate turn = line.timeouts();
        return (block.votes().isEmpty()
                        || signatures.test(new Certificate(scope.statement(block.ballot()), block.votes())))
                && (turn == null
                        || turn.timeouts().stream()
                                .allMatch(each -> signatures.test(new Certificate(
                                        scope.statement(turn.round(), each.certifiedRound()),
                                        List.of(new Certificate.Vote(each.node(), each.signature()))))));
    }
}
