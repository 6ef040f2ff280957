package io.venation.snapshot;

import io.venation.graph.RootKind;
import io.venation.graph.internal.DigestSet;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryReader;
import io.venation.object.ObjectDamageException;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import io.venation.store.StoreView;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the snapshots of a store. Each snapshot is a pinned directory with two entries:
 *
 * <pre>
 *   root      file, directory or ordered map; its modification time is the time of the snapshot
 *   snapshot  symbolic link with the text "1 SEQUENCE NAME"
 * </pre>
 *
 * <p>In version 1, both entries have the same time, and the mode of {@code root} means nothing. In version 2, the link is one nanosecond
 * later, and the mode is that of the source. Readers of version 1 ignore both fields, so they also read version 2.
 *
 * <p>All code for stored objects therefore also works with snapshots: it fetches, verifies, keeps, lists and restores
 * them. The digest is enough to fetch a complete snapshot from another store. A directory of another form is not a
 * snapshot.
 *
 * <p>{@link SnapshotWriter} creates snapshots. One thread, that of the store. Not for the hot path.
 */
public final class Snapshots {
    static final ByteName ROOT = ByteName.of("root");
    static final ByteName LABEL = ByteName.of("snapshot");
    static final Pattern LABEL_TEXT = Pattern.compile("1 (0|[1-9][0-9]{0,17}) (\\P{Cntrl}+)");
    /** The time from the entry of the root to the label in version 2. */
    static final Duration VERSION_2_MARK = Duration.ofNanos(1);

    private static final int DIGITS = 64;
    private static final int SHORT_DIGITS = 12;
    private static final int CANDIDATE_LIMIT = 5;
    private static final Pattern FIRST_DIGITS = Pattern.compile("[0-9a-fA-F]{4,64}");

    private final FrameSource source;
    private final Supplier<? extends Collection<Digest>> roots;
    private final Supplier<Optional<Map<String, Digest>>> names;
    private final FrameKernels kernels;
    private final DigestAlgorithm digestAlgorithm;

    /**
     * Creates a view of the snapshots in a store.
     *
     * @param store           contains the snapshots. Another process may write to it.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm of the store's suite.
     */
    public Snapshots(final StoreView store, final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        this(store, () -> store.roots().keySet(), store::names, kernels, digestAlgorithm);
    }

    /**
     * Creates a view of the snapshots in a store of another machine.
     *
     * @param source          provides the frames of the roots.
     * @param roots           returns the current roots.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm of the store's suite.
     */
    public Snapshots(
            final FrameSource source,
            final Supplier<? extends Collection<Digest>> roots,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm) {
        this(source, roots, Optional::empty, kernels, digestAlgorithm);
    }

    private Snapshots(
            final FrameSource source,
            final Supplier<? extends Collection<Digest>> roots,
            final Supplier<Optional<Map<String, Digest>>> names,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm) {
        this.source = Objects.requireNonNull(source, "source");
        this.roots = Objects.requireNonNull(roots, "roots");
        this.names = names;
        this.kernels = Objects.requireNonNull(kernels, "kernels");
        this.digestAlgorithm = Objects.requireNonNull(digestAlgorithm, "digestAlgorithm");
    }

    /**
     * Lists all pinned snapshots by time and name. Skips snapshots whose own frame is damaged.
     *
     * @return immutable values.
     */
    public List<Snapshot> list() {
        return list(List.copyOf(roots.get()));
    }

    private List<Snapshot> list(final List<Digest> pinned) {
        final Optional<Map<String, Digest>> assigned = names.get();
        final List<Digest> all = assigned.isEmpty()
                ? pinned
                : assigned.get().values().stream().distinct().toList();
        final List<Snapshot> snapshots = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            final long digests = arena.allocate((long) FrameSource.FETCH_LIMIT * DigestSet.DIGEST_LENGTH, Long.BYTES)
                    .address();
            for (int first = 0; first < all.size(); first += FrameSource.FETCH_LIMIT) {
                final List<Digest> some = all.subList(first, Math.min(all.size(), first + FrameSource.FETCH_LIMIT));
                for (int i = 0; i < some.size(); i++) {
                    some.get(i).write(digests + (long) i * DigestSet.DIGEST_LENGTH);
                }
                source.fetch(digests, some.size(), (index, frame) -> add(some.get(index), frame, snapshots));
            }
        }
        assigned.ifPresent(
                map -> snapshots.removeIf(snapshot -> !snapshot.digest().equals(map.get(snapshot.name()))));
        snapshots.sort(Comparator.comparing(Snapshot::created)
                .thenComparing(Snapshot::name)
                .thenComparing(snapshot -> snapshot.digest().toString()));
        return snapshots;
    }

    private void add(final Digest root, final long frame, final List<Snapshot> snapshots) {
        try {
            final Snapshot snapshot = read(digest -> frame, kernels, digestAlgorithm, root);
            if (snapshot != null) {
                snapshots.add(snapshot);
            }
        } catch (final ObjectDamageException e) {
            // the root is not a directory, or it is damaged, which a scrub reports
        }
    }

    /**
     * Finds a root by the text that a user has typed. This is the only place that interprets such a text.
     *
     * @param text the name of a snapshot, the first digits of a root's digest (at least 4), or a complete digest. A name
     *             takes precedence over first digits. A complete digest is returned without a search, so it can also
     *             identify an object below a root. If nothing else matches, a store that assigns names also finds a snapshot whose frame
     *             is lost.
     * @return the digest.
     * @throws SnapshotException if no root matches the text, or several.
     */
    public Digest findRoot(final String text) {
        if (isDigest(text)) {
            return Digest.parse(text);
        }
        final List<Digest> all = List.copyOf(roots.get());
        final Map<Digest, Snapshot> snapshots = new LinkedHashMap<>();
        list(all).forEach(snapshot -> snapshots.put(snapshot.digest(), snapshot));
        List<Digest> found = snapshots.values().stream()
                .filter(snapshot -> snapshot.name().equals(text))
                .map(Snapshot::digest)
                .toList();
        if (found.isEmpty() && FIRST_DIGITS.matcher(text).matches()) {
            final String digits = text.toLowerCase(Locale.ROOT);
            found = all.stream()
                    .filter(root -> root.toString().startsWith(digits))
                    .toList();
        }
        if (found.isEmpty()) {
            final Digest unreadable = names.get().orElse(Map.of()).get(text);
            // A hostile user can assign a name to the snapshot of another user. That name must not find it.
            if (unreadable != null && !snapshots.containsKey(unreadable)) {
                return unreadable;
            }
            throw new SnapshotException(
                    text + ": no snapshot or root has this name or digest. List them: venation store ls --store DIR");
        }
        if (found.size() > 1) {
            final String candidates = found.stream()
                    .limit(CANDIDATE_LIMIT)
                    .map(root -> describe(root, snapshots.get(root)))
                    .collect(Collectors.joining(", "));
            throw new SnapshotException(text + ": matches " + found.size() + " roots: " + candidates
                    + (found.size() > CANDIDATE_LIMIT ? ", …" : "") + ". Use more digits of the digest");
        }
        return found.getFirst();
    }

    private static String describe(final Digest root, final Snapshot snapshot) {
        return shortened(root) + (snapshot == null ? "" : " (" + snapshot.name() + ", " + snapshot.created() + ")");
    }

    /**
     * Shortens a digest for people. {@link #findRoot} accepts the result.
     *
     * @param digest of a root.
     * @return its first 12 digits.
     */
    public static String shortened(final Digest digest) {
        return digest.toString().substring(0, SHORT_DIGITS);
    }

    /**
     * Returns whether a text is a complete digest.
     *
     * @param text as for {@link #findRoot}.
     * @return true if it consists of 64 hexadecimal digits.
     */
    public static boolean isDigest(final String text) {
        return text.length() == DIGITS && FIRST_DIGITS.matcher(text).matches();
    }

    /**
     * Reads the mode of the file or directory of which a snapshot was made.
     *
     * @param reader   opens the snapshot.
     * @param snapshot of the reader's source.
     * @return the mode, or nothing if the snapshot has not recorded it.
     * @throws ObjectDamageException if the frame is missing or damaged.
     */
    public static OptionalInt topMode(final DirectoryReader reader, final Snapshot snapshot) {
        reader.open(snapshot.digest());
        if (!Duration.between(snapshot.created(), reader.find(LABEL).modified()).equals(VERSION_2_MARK)) {
            return OptionalInt.empty();
        }
        return switch (reader.find(ROOT)) {
            case final DirectoryEntry.File file -> OptionalInt.of(file.mode());
            case final DirectoryEntry.Directory directory -> OptionalInt.of(directory.mode());
            case DirectoryEntry.Tree _, DirectoryEntry.Link _ -> OptionalInt.empty();
        };
    }

    /**
     * Reads how many entries of its source a snapshot lacks, because they could not be read.
     *
     * @param reader   opens the snapshot.
     * @param snapshot of the reader's source.
     * @return 0 if the snapshot is complete.
     * @throws ObjectDamageException if the frame is missing or damaged.
     */
    public static long missingCount(final DirectoryReader reader, final Snapshot snapshot) {
        reader.open(snapshot.digest());
        return reader.missingCount(ROOT);
    }

    /**
     * Reads a snapshot from any source, and verifies its own frame.
     *
     * @param source          provides the frame.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm the hash that computes the digests.
     * @param address         digest of the snapshot.
     * @return the snapshot, or null if the directory is not a snapshot.
     * @throws ObjectDamageException if the frame is missing, damaged or not a directory.
     */
    public static Snapshot read(
            final FrameSource source,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final Digest address) {
        return read(DirectoryReader.verifying(source, kernels, digestAlgorithm), address);
    }

    /**
     * Reads a snapshot, for callers that read many.
     *
     * @param reader  opens the snapshot.
     * @param address digest of the snapshot.
     * @return the snapshot, or null if the directory is not a snapshot.
     * @throws ObjectDamageException if the frame is missing, damaged or not a directory.
     */
    public static Snapshot read(final DirectoryReader reader, final Digest address) {
        reader.open(address);
        if (reader.size() != 2 || !(reader.find(LABEL) instanceof final DirectoryEntry.Link label)) {
            return null;
        }
        final Matcher text = LABEL_TEXT.matcher(label.text().toString());
        if (!text.matches()) {
            return null;
        }
        final long sequence = Long.parseLong(text.group(1));
        final String name = text.group(2);
        return switch (reader.find(ROOT)) {
            case final DirectoryEntry.File file ->
                new Snapshot(address, name, file.root(), RootKind.FILE, file.length(), sequence, file.modified());
            case final DirectoryEntry.Directory directory ->
                new Snapshot(
                        address,
                        name,
                        directory.root(),
                        RootKind.DIRECTORY,
                        directory.length(),
                        sequence,
                        directory.modified());
            case final DirectoryEntry.Tree tree ->
                new Snapshot(address, name, tree.root(), RootKind.TREE, tree.length(), sequence, tree.modified());
            case null, default -> null;
        };
    }
}
