package io.venation.ledger;

import java.util.Arrays;

/** Operations on the arrays that hold keys, values and signed messages. */
final class Bytes {
    private Bytes() {}

    static byte[] concat(final byte[] first, final byte[] second) {
        final byte[] bytes = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, bytes, first.length, second.length);
        return bytes;
    }

    static boolean startsWith(final byte[] key, final byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }
}
