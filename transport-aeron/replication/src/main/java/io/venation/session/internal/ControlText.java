package io.venation.session.internal;

import io.venation.session.SessionException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads variable-length fields of control messages. Checks the length before it allocates memory. */
public final class ControlText {
    /** An SBE getter of a variable-length field. */
    public interface Getter {
        int get(byte[] destination, int offset, int length);
    }

    /** Longest text of a failure, in bytes. */
    public static final int FAILURE_LIMIT = 4_096;

    private ControlText() {}

    public static byte[] bytes(final int length, final int limit, final Getter getter) {
        requireLength(length, limit);
        final byte[] bytes = new byte[length];
        getter.get(bytes, 0, length);
        return bytes;
    }

    public static void requireLength(final int length, final int limit) {
        if (length < 0 || length > limit) {
            throw new SessionException("control field has " + length + " bytes, the limit is " + limit);
        }
    }

    public static byte[] failure(final String text) {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes.length > FAILURE_LIMIT ? Arrays.copyOf(bytes, FAILURE_LIMIT) : bytes;
    }
}
