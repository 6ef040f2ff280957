package io.venation.security.internal;

import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Holds the last valid value of some files, such as a certificate and its key. A change counts when two polls in a row have seen the same
 * contents, because a file that is half written can look valid. Each poll follows symbolic links again. One thread polls, and any thread gets
 * the value.
 *
 * @param <T> the value.
 */
public final class WatchedFiles<T> implements Supplier<T> {
    /**
     * Reads the files.
     *
     * @param <T> the value.
     */
    @FunctionalInterface
    public interface Reader<T> {
        T read() throws IOException;
    }

    private final List<Path> files;
    private final Reader<T> reader;
    private final BiFunction<T, Instant, List<String>> check;
    private volatile T value;

    /** The contents at the last poll, and those of the value. */
    private List<Object> seen;

    private List<Object> used;

    /** Why the present contents are not used, or an empty text. */
    private String problem = "";

    /** Reads files whose value does not expire. */
    public WatchedFiles(final List<Path> files, final Reader<T> reader) throws IOException {
        this(files, reader, (_, _) -> List.of());
    }

    /**
     * Reads the files for the first time.
     *
     * @param check returns the warnings about a value at a time.
     */
    public WatchedFiles(
            final List<Path> files, final Reader<T> reader, final BiFunction<T, Instant, List<String>> check)
            throws IOException {
        // A pipe can be read only once.
        this.files = files.stream().allMatch(Files::isRegularFile) ? files : List.of();
        this.reader = reader;
        this.check = check;
        seen = contents();
        used = seen;
        value = reader.read();
    }

    @Override
    public T get() {
        return value;
    }

    /** Reads the files again if they have changed, and logs a new value. Returns the present warnings. */
    public List<String> poll(final Instant now, final Consumer<String> log) {
        final List<Object> contents = contents();
        if (contents.equals(seen) && !(contents.equals(used) && problem.isEmpty())) {
            readAgain(contents, log);
        }
        seen = contents;
        final List<String> warnings = new ArrayList<>(check.apply(value, now));
        if (!problem.isEmpty()) {
            warnings.add("a changed file is not used, so its last valid contents still apply: " + problem);
        }
        return warnings;
    }

    private void readAgain(final List<Object> contents, final Consumer<String> log) {
        try {
            final T next = reader.read();
            if (contents().equals(contents)) {
                value = next;
                used = contents;
                problem = "";
                log.accept("read again: " + files.stream().map(Path::toString).collect(Collectors.joining(", ")));
            }
        } catch (final IOException | RuntimeException e) {
            problem = e instanceof final FileSystemException failure && failure.getReason() == null
                    ? failure.getFile() + ": is missing, or this user may not read it"
                    : String.valueOf(e.getMessage());
        }
    }

    /** A reader can refuse a file for its mode. */
    private List<Object> contents() {
        final List<Object> contents = new ArrayList<>();
        for (final Path file : files) {
            try (InputStream in = Files.newInputStream(file)) {
                contents.add(ByteBuffer.wrap(in.readNBytes(TypedText.LENGTH_LIMIT)));
                contents.add(Files.getPosixFilePermissions(file));
            } catch (final IOException e) { // the reader reports it
                contents.add(e.getClass());
            }
        }
        return contents;
    }
}
