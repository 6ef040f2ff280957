package io.venation.link;

import io.aeron.Aeron;
import io.venation.aeron.EmbeddedDriver;
import io.venation.journal.JournalControl;

/** Records in a journal how many datagrams the media driver has dropped. One thread. */
final class RefusedDatagrams {
    private long recorded;

    void record(final Aeron aeron, final JournalControl control) {
        final long count = EmbeddedDriver.refusedDatagrams(aeron);
        if (count != recorded) {
            control.addRefusedDatagrams(count - recorded);
            recorded = count;
        }
    }
}
