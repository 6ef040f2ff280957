package io.venation.file;

import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.PathPattern;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which entries a job leaves out, by patterns with the meaning of rsync's {@code --exclude}. The first matching
 * pattern decides. After {@code "+ "} a pattern includes, and {@code "!"} cancels the patterns before it. Immutable.
 */
public final class Excludes {
    /** Excludes nothing. */
    public static final Excludes NONE = of(List.of());

    private record Rule(String text, boolean excludes, PathPattern pattern) {}

    private final List<Rule> rules;

    private Excludes(final List<Rule> rules) {
        this.rules = rules;
    }

    /**
     * Compiles patterns.
     *
     * @param patterns their bytes, in order. Empty ones are ignored.
     * @return the matcher.
     * @throws IllegalArgumentException if a pattern is malformed or longer than a path. The message is for the user.
     */
    public static Excludes of(final List<byte[]> patterns) {
        final List<Rule> rules = new ArrayList<>();
        for (final byte[] bytes : patterns) {
            if (bytes.length > RawPath.LENGTH_LIMIT) {
                throw new IllegalArgumentException("the pattern is longer than " + RawPath.LENGTH_LIMIT + " bytes");
            }
            final String text = new String(bytes, StandardCharsets.ISO_8859_1);
            if (text.equals("!")) {
                rules.clear();
            } else if (!text.isEmpty()) {
                final boolean includes = text.startsWith("+ ");
                rules.add(new Rule(
                        text,
                        !includes,
                        new PathPattern(includes || text.startsWith("- ") ? text.substring(2) : text)));
            }
        }
        return new Excludes(rules);
    }

    /**
     * Returns whether a pattern matches nothing in rsync, because it has a slash in brackets. This class applies such a pattern, and
     * the commands refuse it.
     */
    public boolean differsFromRsync() {
        return rules.stream().anyMatch(rule -> rule.pattern().differsFromRsync());
    }

    /** Returns patterns from which {@link #of} builds an equal matcher. */
    public List<byte[]> patterns() {
        return rules.stream()
                .map(rule -> rule.text().getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    /**
     * Tests one entry, but not the directories above it: the caller does not enter an excluded directory.
     *
     * @param relative    path below the source, with names separated by {@code /}.
     * @param isDirectory false for a symbolic link to a directory.
     * @return whether the entry is left out.
     */
    public boolean excludes(final byte[] relative, final boolean isDirectory) {
        for (final Rule rule : rules) {
            if (rule.pattern().matches(relative, isDirectory)) {
                return rule.excludes();
            }
        }
        return false;
    }
}
