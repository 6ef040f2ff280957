package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.LedgerEntryDecoder;
import io.venation.internal.codec.ledger.LedgerEntryEncoder;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.OrderedMap;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks the receipts of other ledgers. For each of them, the map contains the latest members that a client has proved, and the highest
 * height in an accepted receipt. It refuses receipts of earlier members, because these may no longer be trusted.
 *
 * <p>One thread.
 */
public final class OtherLedgers {
    private static final byte[] PREFIX = {0, 'm'};
    /** All receipts of a signature interval have the same certificate. */
    private static final int VERIFIED_LIMIT = 64;

    /**
     * Another ledger.
     *
     * @param members    its history since the last change of the members.
     * @param height     highest one in an accepted receipt.
     * @param earliestMs highest one in an accepted receipt: see {@link TransactionResult}. A recovery can lower it.
     */
    private record Other(EpochHistory members, long height, long earliestMs) {
        byte[] toBytes() {
            final byte[] epoch = members.latest().toBytes();
            final byte[] bytes =
                    new byte[LedgerEntryEncoder.BLOCK_LENGTH + LedgerEntryEncoder.epochHeaderLength() + epoch.length];
            new LedgerEntryEncoder()
                    .wrap(new UnsafeBuffer(bytes), 0)
                    .height(height)
                    .earliestMs(earliestMs)
                    .recovery(members.lastRecovery())
                    .putEpoch(epoch, 0, epoch.length);
            return bytes;
        }
    }

    private final OrderedMap map;
    private final Predicate<Certificate> signatures;
    private final Map<Digest, Other> others = new HashMap<>();
    private final Map<Certificate, Boolean> verified = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(final Map.Entry<Certificate, Boolean> eldest) {
            return size() > VERIFIED_LIMIT;
        }
    };

    OtherLedgers(final OrderedMap map, final Predicate<Certificate> signatures) {
        this.map = map;
        this.signatures = signatures;
    }

    private static byte[] key(final Digest ledger) {
        return Bytes.concat(PREFIX, ledger.toBytes());
    }

    /** Reads the entries after the map has changed. */
    void open() {
        others.clear();
        map.scan(PREFIX, Integer.MAX_VALUE).forEach((key, value) -> {
            final Digest ledger = Digest.read(key, PREFIX.length);
            final LedgerEntryDecoder entry = decode(value);
            final byte[] epoch = new byte[entry.epochLength()];
            entry.getEpoch(epoch, 0, epoch.length);
            final EpochHistory members =
                    EpochHistory.since(ledger, Epoch.parse(epoch), entry.recovery(), this::isSigned);
            others.put(ledger, new Other(members, entry.height(), entry.earliestMs()));
        });
    }

    private static LedgerEntryDecoder decode(final byte... entry) {
        return new LedgerEntryDecoder()
                .wrap(new UnsafeBuffer(entry), 0, LedgerEntryDecoder.BLOCK_LENGTH, LedgerEntryDecoder.SCHEMA_VERSION);
    }

    /** Returns what a map has seen of other ledgers: by ledger, the highest height in an accepted receipt. */
    public static VectorClock clock(final CertifiedMap map) {
        final SortedMap<Digest, Long> heights = new TreeMap<>();
        map.scan(PREFIX, (key, value) -> {
            final long height = decode(value).height();
            if (height > 0) {
                heights.put(Digest.read(key, PREFIX.length), height);
            }
        });
        return new VectorClock(heights);
    }

    private void put(final Digest ledger, final Other other) {
        others.put(ledger, other);
        map.set(key(ledger), other.toBytes());
    }

    /**
     * Learns the members of a ledger, or a change of them.
     *
     * @return the first epoch with the members that are known now.
     */
    long introduce(final LedgerIntroduction introduction) {
        final Digest ledger = EpochHistory.network(introduction.first(), introduction.nonce());
        if (!others.containsKey(ledger)) {
            put(
                    ledger,
                    new Other(EpochHistory.since(ledger, introduction.first(), 0, this::isSigned), 0, Long.MIN_VALUE));
        }
        final Other known = others.get(ledger);
        if (introduction.proof().length > 0) {
            final EpochProof proof = EpochProof.parse(introduction.proof());
            final EpochHistory next = known.members.with(proof);
            if (next != known.members && next.isChange(proof)) {
                final EpochHistory members =
                        EpochHistory.since(ledger, next.latest(), next.lastRecovery(), this::isSigned);
                // A recovery can undo the time of a wrong clock. New locks then have earlier deadlines.
                put(
                        ledger,
                        new Other(
                                members,
                                known.height,
                                Math.min(known.earliestMs, proof.state().logTimeMs())));
            }
        }
        return others.get(ledger).members.latest().number();
    }

    /** Decodes a receipt. Returns null if it is none. */
    static CommitReceipt parse(final byte... receipt) {
        try {
            return CommitReceipt.parse(receipt);
        } catch (final IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns whether the current members of a ledger must have signed a receipt. */
    boolean isKnown(final CommitReceipt receipt) {
        final Other other = others.get(receipt.network());
        return other != null && other.members.signers(receipt.state()) != null;
    }

    /** Returns whether the current members of a ledger have signed a receipt. */
    boolean isValid(final CommitReceipt receipt) {
        return isKnown(receipt) && others.get(receipt.network()).members.isValid(receipt);
    }

    private boolean isSigned(final Certificate certificate) {
        return verified.computeIfAbsent(certificate, signatures::test);
    }

    /** Notes what a valid receipt tells about its ledger. */
    void accept(final CommitReceipt receipt, final TransactionResult result) {
        final Other known = others.get(receipt.network());
        put(
                receipt.network(),
                new Other(
                        known.members,
                        Math.max(known.height, receipt.applied().height()),
                        Math.max(known.earliestMs, result.earliestMs())));
    }

    /** Returns the highest {@link TransactionResult#earliestMs} of a ledger whose receipts were accepted. */
    long earliestMs(final Digest ledger) {
        return others.get(ledger).earliestMs;
    }
}
