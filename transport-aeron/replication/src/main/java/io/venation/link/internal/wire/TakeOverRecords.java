package io.venation.link.internal.wire;

import io.venation.codec.link.TakeOverRecordDecoder;
import io.venation.codec.link.TakeOverRecordEncoder;
import io.venation.journal.JournalControl;
import io.venation.journal.SegmentHeader;
import io.venation.journal.TakeOver;
import io.venation.journal.internal.Lineage;
import io.venation.receipt.ReceiptLayout;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Sends or collects the records that stand for the epochs in {@link Dialect#LANES}. One thread. */
public final class TakeOverRecords {
    private final Set<TakeOver> seen = new LinkedHashSet<>();
    private final ArrayDeque<TakeOver> unsent = new ArrayDeque<>();
    private long changes = -1;
    private int receivedCount;

    /** Sends the new records, if the sink needs them. Returns whether none is left. */
    public boolean send(final Lane lane, final JournalControl control) throws IOException {
        if (lane.dialect() == Dialect.LANES && control.takeOverChanges() != changes) {
            changes = control.takeOverChanges();
            final List<TakeOver> all = TakeOver.list(lane.directory());
            all.stream()
                    .skip(Math.max(0, all.size() - LinkProtocol.TAKE_OVER_LIMIT))
                    .filter(seen::add)
                    .forEach(unsent::add);
        }
        while (!unsent.isEmpty() && lane.canSend()) {
            final TakeOver takeOver = unsent.remove();
            lane.begin(new TakeOverRecordEncoder())
                    .putTakeOverId(SegmentHeader.bytes(takeOver.id()), 0, 2 * Long.BYTES)
                    .sequence(takeOver.sequence())
                    .putChainHead(takeOver.chainHead().toBytes(), 0, ReceiptLayout.DIGEST_LENGTH);
            lane.send();
        }
        return unsent.isEmpty();
    }

    public void onMessage(final TakeOverRecordDecoder message) {
        if (++receivedCount > 2 * LinkProtocol.TAKE_OVER_LIMIT) { // new ones can follow those at the start
            throw LinkProtocol.violation("the source reports too many take-overs");
        }
        seen.add(new TakeOver(
                LinkProtocol.id(message::getTakeOverId),
                LinkProtocol.position(message.sequence()),
                LinkProtocol.digest(message::getChainHead)));
    }

    Lineage lineage(final UUID streamId) {
        Lineage lineage = Lineage.of(streamId);
        for (final TakeOver takeOver : seen) {
            lineage = lineage.withTakeOver(takeOver.id(), takeOver.sequence(), takeOver.chainHead());
        }
        return lineage;
    }
}
