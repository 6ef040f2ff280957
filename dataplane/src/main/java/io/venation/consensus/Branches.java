package io.venation.consensus;

import io.venation.consensus.ConsensusMessage.Progress;
import io.venation.node.Certificate;
import io.venation.node.Message;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compares the certificates that two members have recorded in an epoch. If the members have decided different blocks, these certificates
 * prove the lies of at least f + 1 others, however long ago the branches have parted.
 *
 * <p>A record is text, so a reader can continue behind a damaged line:
 *
 * <pre>
 *   venation-certificates-1 NETWORK EPOCH ID     the {@link Scope}
 *   Base64 of a Progress message                 one line for each certificate
 * </pre>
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

    private Branches() {}

    /** Returns the first line of a record. */
    public static String header(final Scope scope) {
        return MAGIC + " " + scope.network() + " " + scope.epoch() + " " + scope.id();
    }

    /**
     * Decodes the first line of a record.
     *
     * @throws IllegalArgumentException if it is another line.
     */
    public static Scope scope(final String header) {
        final String[] words = header.split(" ");
        if (words.length != 4 || !MAGIC.equals(words[0])) {
            throw new IllegalArgumentException("does not begin with " + MAGIC);
        }
        return new Scope(Digest.parse(words[1]), Long.parseLong(words[2]), Digest.parse(words[3]));
    }

    /** Returns the line for the argument of {@link BlockLog#onCertificate}. */
    public static String line(final Message certificate) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = CODEC.encode(certificate, buffer, 0);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.byteArray(), length));
    }

    /**
     * Compares two records. It reads them side by side, so its memory does not depend on their length.
     *
     * @param scope      of both records.
     * @param one        lines of a member. Those without a certificate have no effect.
     * @param other      lines of another member.
     * @param signatures checks the signatures of a certificate.
     * @return only valid evidence.
     */
    public static Result compare(
            final Scope scope,
            final Iterable<String> one,
            final Iterable<String> other,
            final Predicate<Certificate> signatures) {
        final Result unchecked = read(scope, one, other, certificate -> true); // all checks would take minutes
        return unchecked.evidence.stream().allMatch(evidence -> evidence.isValid(signatures))
                ? unchecked
                : read(scope, one, other, signatures);
    }

    private static Result read(
            final Scope scope,
            final Iterable<String> one,
            final Iterable<String> other,
            final Predicate<Certificate> signatures) {
        final List<Evidence> found = new ArrayList<>();
        final ByzantineDetector detector = new ByzantineDetector(scope, found::add);
        final List<Iterator<String>> lines = List.of(one.iterator(), other.iterator());
        final Progress[] next = {null, null};
        long count = 0;
        while (true) {
            for (int i = 0; i < next.length; i++) {
                while (next[i] == null && lines.get(i).hasNext()) {
                    next[i] = parse(lines.get(i).next(), scope, signatures);
                }
            }
            final int first = next[0] == null
                            || next[1] != null
                                    && next[1].highest().round()
                                            < next[0].highest().round()
                    ? 1
                    : 0;
            if (next[first] == null) {
                return new Result(count, found);
            }
            detector.add(next[first].highest());
            if (next[first].timeouts() != null) {
                detector.add(next[first].timeouts());
            }
            next[first] = null;
            count++;
        }
    }

    /** Returns null for a header, and for a line that is damaged or forged. */
    private static Progress parse(final String line, final Scope scope, final Predicate<Certificate> signatures) {
        try {
            final byte[] bytes = Base64.getDecoder().decode(line);
            return CODEC.decode(new UnsafeBuffer(bytes), 0, bytes.length) instanceof final Progress progress
                            && isSigned(progress, scope, signatures)
                    ? progress
                    : null;
        } catch (final IllegalArgumentException | ClassCastException e) {
            return null;
        }
    }

    private static boolean isSigned(final Progress line, final Scope scope, final Predicate<Certificate> signatures) {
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
