package io.venation.cli.internal.command.store;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cli.internal.text.Amount;
import io.venation.host.DistributedCAM;
import java.util.Locale;

/** Describes what a command has stored in a network. */
record NetworkUpload(long framesDurable, long framesSent, int copies, int holders) {
    /** Takes a store in which the command has pinned a root. */
    static NetworkUpload of(final DistributedCAM store) {
        final Stored stored = store.copies().orElseThrow();
        return new NetworkUpload(store.frameCount(), store.sentCount(), stored.copies(), stored.holders());
    }

    /** Returns a part of a line for the user. */
    String text() {
        return String.format(
                Locale.ROOT,
                "%s, each durable on at least %d of its %s, %s sent",
                Amount.frames(framesDurable),
                copies,
                Amount.count(holders, "node"),
                framesSent == 0 ? "nothing" : String.format(Locale.ROOT, "%,d", framesSent));
    }
}
