package io.venation.ledger.internal;

import java.util.Arrays;

/** Operations on the arrays that hold keys, values and signed messages. */
public final class Bytes {
    private Bytes() {}

    public static byte[] concat(final byte[] first, final byte[] second) {
        final byte[] bytes = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, bytes, first.length, second.length);
        return bytes;
    }

    public static boolean startsWith(final byte[] key, final byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }
}
