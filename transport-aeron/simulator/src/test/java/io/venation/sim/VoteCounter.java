package io.venation.sim;

import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.receipt.Digest;
import io.venation.store.FrameStore;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

// begin machine
/** Counts votes. A command is a name of up to 255 bytes, and its result is the new number of votes. */
final class VoteCounter implements StateMachine {
    private final OrderedMap votes;

    VoteCounter(final FrameStore store) {
        votes = new OrderedMap(store);
    }

    long count(final byte... name) {
        final byte[] count = votes.get(name);
        return count == null ? 0 : ByteBuffer.wrap(count).getLong();
    }

    @Override
    public int apply(
            final long logTimeMs,
            final DirectBuffer command,
            final int offset,
            final int length,
            final MutableDirectBuffer result) {
        if (length > 255) {
            return 0;
        }
        final byte[] name = new byte[length];
        command.getBytes(offset, name);
        final byte[] count =
                ByteBuffer.allocate(Long.BYTES).putLong(count(name) + 1).array();
        votes.set(name, count);
        result.putBytes(0, count);
        return count.length;
    }

    @Override
    public Digest root() {
        return votes.root();
    }

    @Override
    public void open(final Digest root) {
        votes.open(root);
    }
}
// end machine
