package io.venation.cli.internal.http;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of a file that an HTTP client requests (RFC 9110, section 14).
 *
 * @param start position of the first byte.
 * @param end   position after the last byte. If it is not above {@code start}, the file does not have this part.
 */
record ByteRange(long start, long end) {
    private static final Pattern HEADER = Pattern.compile("(?i)bytes=(\\d{0,18})-(\\d{0,18})");

    /**
     * Parses the header {@code Range}.
     *
     * @param header null if there is none.
     * @param length bytes of the file.
     * @return the part, or null if the client gets the whole file: without a header, with an invalid one, and with one for
     *     several parts.
     */
    static ByteRange parse(final String header, final long length) {
        final Matcher range = HEADER.matcher(header == null ? "" : header);
        if (!range.matches()) {
            return null;
        }
        final String first = range.group(1);
        final String last = range.group(2);
        if (first.isEmpty()) {
            return last.isEmpty() ? null : new ByteRange(Math.max(0, length - Long.parseLong(last)), length);
        }
        final long start = Long.parseLong(first);
        final long end = last.isEmpty() ? length : Long.parseLong(last) + 1;
        return end <= start && !last.isEmpty() ? null : new ByteRange(start, Math.min(end, length));
    }
}
