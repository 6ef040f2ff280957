package io.venation.tuning.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the files in which Linux describes the host.
 *
 * @param root contains {@code proc}, {@code sys} and {@code dev}.
 */
record SystemFiles(Path root) {
    static final SystemFiles HOST = new SystemFiles(Path.of("/"));

    private static final int LENGTH = 8_192;

    /** Returns the file for an absolute path of the host. */
    Path resolve(final String path) {
        return root.resolve(path.substring(1));
    }

    /**
     * Reads the start of a file with a single read call. A file in /proc/sys returns its content only to the first read, and
     * {@code Files.readString} first reads a single byte.
     */
    Optional<String> text(final String path) {
        final byte[] bytes = new byte[LENGTH];
        try (InputStream in = Files.newInputStream(resolve(path))) {
            return Optional.of(new String(bytes, 0, Math.max(0, in.read(bytes)), StandardCharsets.US_ASCII).strip());
        } catch (final IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the first group of the first match in a file. */
    Optional<String> find(final String path, final String regex) {
        return text(path)
                .map(Pattern.compile(regex, Pattern.MULTILINE)::matcher)
                .filter(Matcher::find)
                .map(match -> match.group(1));
    }
}
