package io.venation.file.internal.source;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Matches relative paths against one pattern of {@code Excludes}, byte by byte. It does not backtrack, so the time is at
 * most proportional to the length of the pattern times that of the path. Immutable.
 */
public final class PathPattern {
    private static final int BYTE_COUNT = 256;
    private static final Pattern IMPOSSIBLE_NAME = Pattern.compile("(\\A|/)\\.\\.?(/|\\z)|//|\\A/\\z");
    private static final Step ANY = new Step(ranges("\0.0\377"), false);
    private static final Step STAR = new Step(ANY.bytes(), true);
    private static final Step STARS = new Step(ranges("\0\377"), true);
    private static final List<Step> LITERALS = literals();

    /** Matches one byte of a set, or any number of them. */
    private record Step(BitSet bytes, boolean repeats) {
        boolean accepts(final byte value) {
            return bytes.get(Byte.toUnsignedInt(value));
        }
    }

    private final List<Step> steps = new ArrayList<>();
    private final boolean isForDirectories;
    private final boolean isAnchored;
    /** A leading pair of stars and a slash also match no directory at all. */
    private final boolean addsLeadingSlash;
    /** A slash and three stars at the end also match the directory itself. */
    private final boolean addsTrailingSlash;

    private boolean hasSlashInClass;

    /** Compiles a pattern in which each character stands for one byte. */
    public PathPattern(final String pattern) {
        if (pattern.isEmpty()) {
            throw new IllegalArgumentException("a pattern must follow the sign");
        }
        if (IMPOSSIBLE_NAME.matcher(pattern).find()) {
            throw new IllegalArgumentException(
                    "the pattern matches nothing, because no path has ., .. or an empty name. For the top of the source, write /NAME");
        }
        isForDirectories = pattern.length() > 1 && pattern.endsWith("/");
        isAnchored = pattern.startsWith("/");
        final String text = pattern.substring(isAnchored ? 1 : 0, pattern.length() - (isForDirectories ? 1 : 0));
        addsLeadingSlash = pattern.startsWith("**");
        addsTrailingSlash = text.endsWith("***");
        final boolean hasWildcard = text.contains("*") || text.contains("?") || text.contains("[");
        int index = 0;
        while (index < text.length()) {
            final char c = text.charAt(index++);
            if (c == '*') {
                steps.add(text.startsWith("*", index) ? STARS : STAR);
                while (text.startsWith("*", index)) {
                    index++;
                }
            } else if (c == '?') {
                steps.add(ANY);
            } else if (c == '[') {
                final int start = index;
                index = addClass(text, start);
                hasSlashInClass |= text.substring(start, index).contains("/");
            } else if (c != '\\' || !hasWildcard) {
                steps.add(LITERALS.get(c));
            } else if (index < text.length()) {
                steps.add(LITERALS.get(text.charAt(index++)));
            } else {
                throw new IllegalArgumentException("the pattern ends with a backslash. To match one, write \\\\");
            }
        }
    }

    /** Returns whether rsync counts a slash in brackets as a level of the path, so that the pattern matches nothing there. */
    public boolean differsFromRsync() {
        return hasSlashInClass && !isAnchored && !steps.contains(STARS);
    }

    /** Adds the class that begins after a bracket, and returns the index after its end. */
    private int addClass(final String text, final int start) {
        final boolean isNegated = text.startsWith("!", start) || text.startsWith("^", start);
        final BitSet bytes = new BitSet(BYTE_COUNT);
        int index = isNegated ? start + 1 : start;
        int previous = -1;
        do {
            final int end = text.startsWith("[:", index) ? text.indexOf(']', index) : -1;
            if (end > index + 2 && text.charAt(end - 1) == ':') {
                bytes.or(named(text.substring(index + 2, end - 1)));
                index = end + 1;
                previous = -1;
            } else {
                final boolean isRange = previous >= 0 && text.startsWith("-", index) && !text.startsWith("-]", index);
                index += isRange ? 1 : 0;
                index += text.startsWith("\\", index) ? 1 : 0;
                if (index >= text.length()) {
                    throw new IllegalArgumentException(
                            "the pattern has a [ without a ]. To match a bracket, write \\[");
                }
                final int last = text.charAt(index++);
                final int first = isRange ? previous : last;
                bytes.set(first, Math.max(first, last + 1));
                previous = isRange ? -1 : last;
            }
        } while (!text.startsWith("]", index));
        if (isNegated) {
            bytes.flip(0, BYTE_COUNT);
        }
        bytes.clear('/');
        steps.add(new Step(bytes, false));
        return index + 1;
    }

    private static BitSet named(final String name) {
        return ranges(
                switch (name) {
                    case "alnum" -> "09AZaz";
                    case "alpha" -> "AZaz";
                    case "blank" -> "\t\t  ";
                    case "cntrl" -> "\0\37\177\177";
                    case "digit" -> "09";
                    case "graph" -> "!~";
                    case "lower" -> "az";
                    case "print" -> " ~";
                    case "punct" -> "!/:@[`{~";
                    case "space" -> "\t\r  ";
                    case "upper" -> "AZ";
                    case "xdigit" -> "09AFaf";
                    default ->
                        throw new IllegalArgumentException(
                                "the pattern has an unknown class. Use one such as [:alpha:] or [:digit:]");
                });
    }

    /** Returns the bytes of ranges. Each range is a pair of its first and last byte. */
    private static BitSet ranges(final String pairs) {
        final BitSet bytes = new BitSet(BYTE_COUNT);
        for (int i = 0; i < pairs.length(); i += 2) {
            bytes.set(pairs.charAt(i), pairs.charAt(i + 1) + 1);
        }
        return bytes;
    }

    private static List<Step> literals() {
        final List<Step> literals = new ArrayList<>();
        for (int value = 0; value < BYTE_COUNT; value++) {
            literals.add(new Step(ranges(Character.toString(value).repeat(2)), false));
        }
        return literals;
    }

    public boolean matches(final byte[] relative, final boolean isDirectory) {
        if (isForDirectories && !isDirectory) {
            return false;
        }
        final int before = addsLeadingSlash ? 1 : 0;
        final int after = addsTrailingSlash && isDirectory ? 1 : 0;
        if (before + after == 0) {
            return matches(relative);
        }
        final byte[] path = new byte[before + relative.length + after];
        path[0] = '/';
        path[path.length - 1] = '/';
        System.arraycopy(relative, 0, path, before, relative.length);
        return matches(path);
    }

    private boolean matches(final byte[] path) {
        int stepCount = steps.size();
        int length = path.length;
        while (stepCount > 0 && !steps.get(stepCount - 1).repeats()) { // rejects most paths at their last byte
            if (length == 0 || !steps.get(--stepCount).accepts(path[--length])) {
                return false;
            }
        }
        final boolean[] ends = new boolean[length + 1]; // the offsets at which the steps so far can end
        for (int i = 0; i <= length; i++) {
            ends[i] = i == 0 || (!isAnchored && path[i - 1] == '/');
        }
        for (int i = 0; i < stepCount; i++) {
            if (!advance(steps.get(i), path, ends)) {
                return false;
            }
        }
        return ends[length];
    }

    /** Applies one step, and returns false if no match is possible any more. */
    private static boolean advance(final Step step, final byte[] path, final boolean[] ends) {
        if (step.repeats()) {
            for (int i = 1; i < ends.length; i++) {
                ends[i] |= ends[i - 1] && step.accepts(path[i - 1]);
            }
            return true;
        }
        boolean isPossible = false;
        for (int i = ends.length - 1; i > 0; i--) {
            ends[i] = ends[i - 1] && step.accepts(path[i - 1]);
            isPossible |= ends[i];
        }
        ends[0] = false;
        return isPossible;
    }
}
