package io.venation.cli.internal.command.store;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cli.internal.text.Amount;
import io.venation.host.DistributedCAM;
import java.util.Locale;
import java.util.Map;

/** Describes what a command has stored in a network. */
final class NetworkUpload {
    private NetworkUpload() {}

    /**
     * Returns a part of a line for the user.
     *
     * @param store  in which the command has pinned a root.
     * @param fields receives the same for {@code --json}.
     */
    static String report(final DistributedCAM store, final Map<String, Object> fields) {
        final Stored stored = store.copies().orElseThrow();
        final long sentCount = store.sentCount();
        fields.put("frames_durable", store.frameCount());
        fields.put("frames_sent", sentCount);
        fields.put("copies", stored.copies());
        fields.put("holders", stored.holders());
        return String.format(
                Locale.ROOT,
                "%s, each durable on at least %d of its %d node%s, %s sent",
                Amount.frames(store.frameCount()),
                stored.copies(),
                stored.holders(),
                stored.holders() == 1 ? "" : "s",
                sentCount == 0 ? "nothing" : String.format(Locale.ROOT, "%,d", sentCount));
    }
}
