package io.venation.cli.internal.option;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.RawText;
import io.venation.file.internal.RawPath;
import io.venation.graph.RootKind;
import io.venation.graph.internal.DigestSet;
import io.venation.hashing.FrameKernels;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryReader;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.Snapshots;
import io.venation.store.FrameSource;
import io.venation.store.StoreView;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Represents {@code OBJECT[/PATH]}: a stored object, or a file or directory in it. {@link Snapshots#findRoot} finds the
 * object.
 *
 * @param text   the argument as the user typed it.
 * @param object the text before the first slash.
 * @param names  the names after the first slash.
 */
public record StoredPath(String text, String object, List<ByteName> names) {
    /** Describes a valid OBJECT in the help of options and parameters. */
    public static final String OBJECT =
            "the name of a snapshot, a digest, or the first digits of a root's digest (at least 4)";

    /** Parses the argument for picocli. */
    public static final class Converter implements ITypeConverter<StoredPath> {
        @Override
        public StoredPath convert(final String text) {
            final String[] parts = text.split("/", -1);
            if (parts[0].isEmpty()) {
                throw new TypeConversionException("must begin with " + OBJECT + ", not '" + text + "'");
            }
            final List<ByteName> names = new ArrayList<>();
            for (int i = 1; i < parts.length; i++) {
                if (!parts[i].isEmpty()) {
                    names.add(ByteName.of(RawText.encode(parts[i])));
                }
            }
            return new StoredPath(text, parts[0], names);
        }
    }

    /** Represents the object at the end of a path. Its directory or snapshot can record a mode, and a number of entries that it lacks. */
    public record Target(RootKind kind, Digest root, OptionalInt mode, long missingCount) {
        public Target(final RootKind kind, final Digest root) {
            this(kind, root, OptionalInt.empty(), 0);
        }
    }

    /** Finds OBJECT, the beginning of the path. A snapshot is a directory. */
    public Target object(final StoreView store, final FrameKernels kernels, final Suite suite) {
        final Digest root = new Snapshots(store, kernels, suite.digestAlgorithm()).findRoot(object);
        return new Target(kind(store, root), root);
    }

    /** Finds the object at the end of the path. A snapshot stands for the object of which it was made. */
    public Target resolve(final StoreView store, final FrameKernels kernels, final Suite suite) {
        Target target = object(store, kernels, suite);
        final DirectoryReader reader = DirectoryReader.verifying(store, kernels, suite.digestAlgorithm());
        if (target.kind == RootKind.DIRECTORY) {
            final Snapshot snapshot = Snapshots.read(reader, target.root);
            if (snapshot != null) {
                target = new Target(
                        snapshot.kind(),
                        snapshot.root(),
                        Snapshots.topMode(reader, snapshot),
                        Snapshots.missingCount(reader, snapshot));
            } else if (names.isEmpty()) {
                reader.open(target.root);
                target = new Target(target.kind, target.root, target.mode, reader.missingCount());
            }
        }
        for (final ByteName name : names) {
            if (target.kind != RootKind.DIRECTORY) {
                throw new CommandFailure(text + ": " + RawPath.printable(name.bytes()) + " is not in a directory");
            }
            reader.open(target.root);
            target = switch (reader.find(name)) {
                case null -> throw new CommandFailure(text + ": no such file or directory");
                case final DirectoryEntry.File file ->
                    new Target(RootKind.FILE, file.root(), OptionalInt.of(file.mode()), 0);
                case final DirectoryEntry.Directory inner ->
                    new Target(
                            RootKind.DIRECTORY, inner.root(), OptionalInt.of(inner.mode()), reader.missingCount(name));
                case final DirectoryEntry.Tree tree -> new Target(RootKind.TREE, tree.root());
                case DirectoryEntry.Link _ ->
                    throw new CommandFailure(text + ": is a symbolic link. Use its directory instead");
            };
        }
        return target;
    }

    /**
     * Returns the kind that the frame of a root declares. The frame is not verified here, but when the object is read.
     */
    public static RootKind kind(final FrameSource source, final Digest root) {
        return findKind(source, root).orElseThrow(() -> new CommandFailure(root + ": not in the store"));
    }

    /** Returns the same as {@link #kind}, or nothing if the frame is missing. */
    public static Optional<RootKind> findKind(final FrameSource source, final Digest root) {
        try (Arena arena = Arena.ofConfined()) {
            final long frame = source.get(write(root, arena));
            return frame == FrameSource.NOT_FOUND ? Optional.empty() : Optional.of(RootKind.of(frame));
        }
    }

    /** Writes a digest to off-heap memory and returns its address. */
    public static long write(final Digest digest, final Arena arena) {
        final long address = arena.allocate(DigestSet.DIGEST_LENGTH, Long.BYTES).address();
        digest.write(address);
        return address;
    }
}
