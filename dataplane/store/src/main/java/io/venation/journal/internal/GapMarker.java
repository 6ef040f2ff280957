package io.venation.journal.internal;

import io.venation.frame.internal.OffHeap;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.UUID;

/**
 * Recognizes the frame that stands for a lost one in a byte stream, if a release up to 0.3.0 has recorded the gap. Its payload is a line of text
 * with the stream and the sequence. The receipt chain covers it, so no migration can replace it. Allocates only for a possible marker.
 */
public final class GapMarker {
    private static final String FORMAT = "venation: frame %016d of the stream %s is lost\n";
    private static final int TEXT_LENGTH = text(new UUID(0, 0), 0).length;

    private GapMarker() {}

    private static byte[] text(final UUID streamId, final long sequence) {
        return String.format(Locale.ROOT, FORMAT, sequence, streamId).getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns whether the payload of a byte stream is a marker. */
    public static boolean isText(final long payload, final int length, final UUID streamId, final long sequence) {
        if (length != TEXT_LENGTH
                || OffHeap.getU8(payload) != FORMAT.charAt(0)
                || OffHeap.getU8(payload + FORMAT.indexOf(':')) != ':') {
            return false;
        }
        final byte[] bytes = new byte[TEXT_LENGTH];
        OffHeap.get(payload, bytes, 0, TEXT_LENGTH);
        return Arrays.equals(bytes, text(streamId, sequence));
    }
}
