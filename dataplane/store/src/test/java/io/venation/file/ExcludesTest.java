package io.venation.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class ExcludesTest {
    private static Excludes of(final String... patterns) {
        return Excludes.of(
                Stream.of(patterns).map(pattern -> pattern.getBytes(UTF_8)).toList());
    }

    /** A slash at the end marks a directory. */
    private static boolean excludes(final Excludes excludes, final String path) {
        return excludes.excludes(path.replaceAll("/$", "").getBytes(UTF_8), path.endsWith("/"));
    }

    @ParameterizedTest
    @CsvSource({
        "**/a, a, ba",
        "a/**/b, a/x/y/b, a/b",
        "a/**, a/b, a/",
        "a/***, x/a/b/c, a",
        "a/b, x/a/b, xa/b",
        "a\\b, a\\b, ab",
        "[]a], ], b",
        "[a-], -, b",
        "a[!x]b, a.b, a/b",
        "[[:upper:]_], Q, q",
        "??, é, e",
        "- + a, + a, a"
    })
    void shouldMatchAsRsyncDoes(final String pattern, final String excluded, final String kept) {
        assertTrue(excludes(of(pattern), excluded), pattern);
        assertFalse(excludes(of(pattern), kept), pattern);
    }

    @Test
    void shouldMatchTheExamplesOfTheGuide() throws IOException {
        final String guide =
                Files.readString(Path.of(System.getProperty("venation.root"), "docs/guides/live-directories.md"));
        final List<MatchResult> rows = Pattern.compile("\\| `(\\S+)` \\| `(\\S+)` \\| `(\\S+)` \\|")
                .matcher(guide)
                .results()
                .toList();
        assertEquals(8, rows.size());
        rows.forEach(row -> shouldMatchAsRsyncDoes(row.group(1), row.group(2), row.group(3)));
    }

    @Test
    void shouldLetTheFirstPatternDecideAlsoWhenRebuilt() {
        final Excludes rebuilt = Excludes.of(of("*.c", "!", "", "+ *.c", "*").patterns());
        assertFalse(excludes(rebuilt, "a.c"));
        assertTrue(excludes(rebuilt, "a.o"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[a", "[", "[]", "[a-", "*\\", "[[:nothing:]]", "+ "})
    void shouldRefuseAMalformedPattern(final String pattern) {
        assertThrows(IllegalArgumentException.class, () -> of(pattern));
    }

    @Test
    void shouldEndWithAPatternThatDefeatsBacktracking() {
        assertFalse(excludes(of("**a".repeat(500) + "b*"), "a".repeat(4_000)));
    }
}
