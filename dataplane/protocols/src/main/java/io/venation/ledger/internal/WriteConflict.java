package io.venation.ledger.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.venation.ledger.CertifiedMap;
import io.venation.receipt.Digest;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A provisional write whose key had another value when the ledger merged it, or was locked in a recovered ledger. The map keeps it in an
 * entry of its own, until a user deletes the entry.
 *
 * <pre>
 *   conflicts/KEY/WRITER/COUNTER           the value
 *   conflicts/KEY/WRITER/COUNTER/deleted   nothing: the write has deleted the key
 * </pre>
 *
 * @param entryKey key of this entry.
 * @param key      that the write has changed.
 * @param value    of the write; null if it has deleted the key.
 * @param writer   id of the writer. It begins with the first half of the node's id.
 * @param counter  number of the write.
 */
public record WriteConflict(byte[] entryKey, byte[] key, byte[] value, Digest writer, long counter) {
    private static final String PREFIX = "conflicts/";
    private static final String DELETED = "/deleted";
    private static final int DIGITS = 64;
    private static final int MOST_COUNTER_DIGITS = 19;
    private static final Pattern FORMAT = Pattern.compile(
            PREFIX + "(.*)/([0-9a-f]{" + DIGITS + "})/([0-9]{1," + MOST_COUNTER_DIGITS + "})(" + DELETED + ")?",
            Pattern.DOTALL);

    /** Most bytes of an entry's key in addition to the key that the write has changed. */
    static final int OVERHEAD = PREFIX.length() + 1 + DIGITS + 1 + MOST_COUNTER_DIGITS + DELETED.length();

    /** Returns the conflict that a write becomes. */
    public static WriteConflict of(final ProvisionalWrite write) {
        final String entryKey = PREFIX
                + new String(write.key(), ISO_8859_1)
                + "/"
                + write.writer()
                + "/"
                + write.counter()
                + (write.value() == null ? DELETED : "");
        return new WriteConflict(
                entryKey.getBytes(ISO_8859_1), write.key(), write.value(), write.writer(), write.counter());
    }

    /** Returns the conflict in an entry, or null if the entry is something else. */
    private static WriteConflict parse(final byte[] entryKey, final byte[] value) {
        final Matcher matcher = FORMAT.matcher(new String(entryKey, ISO_8859_1));
        return matcher.matches()
                        && new BigInteger(matcher.group(3)).bitLength() < Long.SIZE // any client can put such an entry
                ? new WriteConflict(
                        entryKey,
                        matcher.group(1).getBytes(ISO_8859_1),
                        matcher.group(4) == null ? value : null,
                        Digest.parse(matcher.group(2)),
                        Long.parseLong(matcher.group(3)))
                : null;
    }

    /** Returns all conflicts in a certified state of the ledger, in the order of their keys. */
    public static List<WriteConflict> all(final CertifiedMap ledger) {
        final List<WriteConflict> conflicts = new ArrayList<>();
        ledger.scan(PREFIX.getBytes(ISO_8859_1), (key, value) -> {
            final WriteConflict conflict = parse(key, value);
            if (conflict != null) {
                conflicts.add(conflict);
            }
        });
        return conflicts;
    }
}
