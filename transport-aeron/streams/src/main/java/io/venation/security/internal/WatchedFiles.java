package io.venation.security.internal;

import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Holds the last valid value of some files, such as a certificate and its key. While the files are refused, the value gains nothing, and loses
 * each grant of access that is no longer in them.
 *
 * <p>A change counts when two polls in a row have seen the same contents, because a file that is half written can look valid. Each poll follows
 * symbolic links again. One thread polls, and any thread gets the value.
 *
 * @param <T> the value.
 */
public final class WatchedFiles<T> implements Supplier<T> {
    /** A file can be missing, empty or cut off for so long while it is replaced. */
    private static final Duration REPLACEMENT = Duration.ofSeconds(3);

    /**
     * Reads the files.
     *
     * @param <T> the value.
     */
    @FunctionalInterface
    public interface Reader<T> {
        T read() throws IOException;
    }

    /**
     * Withdraws access while the files are refused.
     *
     * @param <T> the value.
     */
    @FunctionalInterface
    public interface Grants<T> {
        /** Returns a value with only those of its grants that are still in the lines of their file. */
        T retain(T value, Function<Path, List<TypedText.Line>> lines);
    }

    /** A missing file has no bytes. The version does not change with the mode, for which a reader can refuse the file. */
    private record Contents(List<Object> version, Set<PosixFilePermission> mode, ByteBuffer bytes) {
        static final Contents NONE = new Contents(List.of(), Set.of(), ByteBuffer.allocate(0));

        boolean isEmpty() {
            return !bytes.hasRemaining();
        }

        boolean endsWithLine() {
            return !isEmpty() && bytes.get(bytes.limit() - 1) == '\n';
        }
    }

    private final List<Path> files;

    /** Those that can be read again, unlike a pipe. */
    private final List<Path> regularFiles;

    private final Reader<T> reader;
    private final Grants<T> grants;
    private final BiFunction<T, Instant, List<String>> check;
    private volatile T value;

    /** The contents at the last poll, and those of the value. */
    private Map<Path, Contents> seen = Map.of();

    private Map<Path, Contents> used;
    private Instant seenSince = Instant.EPOCH;

    /** Why the present contents are not used, or an empty text. */
    private String problem = "";

    /** Reads files whose value does not expire. */
    public WatchedFiles(final List<Path> files, final Reader<T> reader, final Grants<T> grants) throws IOException {
        this(files, reader, grants, (_, _) -> List.of());
    }

    /**
     * Reads the files for the first time.
     *
     * @param check returns the warnings about a value at a time.
     */
    public WatchedFiles(
            final List<Path> files,
            final Reader<T> reader,
            final Grants<T> grants,
            final BiFunction<T, Instant, List<String>> check)
            throws IOException {
        this.files = files;
        this.reader = reader;
        this.grants = grants;
        this.check = check;
        regularFiles = files.stream().filter(Files::isRegularFile).toList();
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
        final Map<Path, Contents> contents = contents();
        if (!contents.equals(seen)) {
            seen = contents;
            seenSince = now;
        } else if (!seen.equals(used) || !problem.isEmpty()) {
            readAgain(Duration.between(seenSince, now).abs().compareTo(REPLACEMENT) >= 0, log); // clocks can go back
        }
        final List<String> warnings = new ArrayList<>(check.apply(value, now));
        if (!problem.isEmpty()) {
            warnings.add("a changed file is refused, so nothing new in it applies: " + problem);
        }
        return warnings;
    }

    private void readAgain(final boolean hasWaited, final Consumer<String> log) {
        try {
            if (!regularFiles.equals(files)) {
                throw new IOException(names() + ": one is a pipe, which can be read only once. Start the site again");
            }
            final T next = reader.read();
            if (contents().equals(seen) && (hasWaited || seen.values().stream().noneMatch(Contents::isEmpty))) {
                value = next;
                used = seen;
                problem = "";
                log.accept("read again: " + names());
            }
        } catch (final IOException | RuntimeException e) {
            problem = e instanceof final FileSystemException failure && failure.getReason() == null
                    ? failure.getFile() + ": is missing, or this user may not read it"
                    : String.valueOf(e.getMessage());
            if (hasWaited || seen.values().stream().allMatch(Contents::endsWithLine)) {
                value = grants.retain(value, this::lines);
            }
        }
    }

    private String names() {
        return files.stream().map(Path::toString).collect(Collectors.joining(", "));
    }

    @SuppressWarnings("ByteBufferBackingArray") // the buffer wraps the whole contents
    private List<TypedText.Line> lines(final Path file) {
        return TypedText.readableLines(seen.get(file).bytes.array(), file.toString());
    }

    private Map<Path, Contents> contents() {
        final Map<Path, Contents> contents = new HashMap<>();
        regularFiles.forEach(file -> contents.put(file, contents(file, seen.getOrDefault(file, Contents.NONE))));
        return contents;
    }

    /** The reader reports each error. A file that cannot be opened keeps its bytes, unless it has changed. */
    private static Contents contents(final Path file, final Contents last) {
        final PosixFileAttributes attributes;
        try {
            attributes = Files.readAttributes(file, PosixFileAttributes.class);
        } catch (final IOException _) {
            return Contents.NONE;
        }
        final List<Object> version = List.of(attributes.fileKey(), attributes.lastModifiedTime(), attributes.size());
        try (InputStream in = Files.newInputStream(file)) {
            return new Contents(
                    version, attributes.permissions(), ByteBuffer.wrap(in.readNBytes(TypedText.LENGTH_LIMIT)));
        } catch (final IOException _) {
            return version.equals(last.version) ? last : Contents.NONE;
        }
    }
}
