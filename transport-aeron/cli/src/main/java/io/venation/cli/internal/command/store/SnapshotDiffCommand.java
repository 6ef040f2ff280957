package io.venation.cli.internal.command.store;

import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.MapKeyText;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.graph.RootKind;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryReader;
import io.venation.receipt.Digest;
import io.venation.snapshot.DirectoryDiff;
import io.venation.store.internal.VerifyingSource;
import io.venation.tree.TreeDiff;
import java.io.IOException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code venation snapshot diff}. */
@Command(
        name = "diff",
        description = "List the paths that differ between two snapshots: A added, D removed, M changed"
                + " (content, mode, time or kind). The contents of an added or removed directory are not listed."
                + " For an ordered map, each entry that differs is listed as PATH[KEY].",
        footer = {"", "Example:", "  venation snapshot diff monday tuesday --store /srv/store"})
public final class SnapshotDiffCommand extends SingleStoreCommand {
    @Parameters(
            index = "0",
            paramLabel = "BEFORE",
            converter = StoredPath.Converter.class,
            description =
                    "First snapshot, or another stored object: OBJECT[/PATH]. OBJECT is " + StoredPath.OBJECT + ".")
    private StoredPath before;

    @Parameters(
            index = "1",
            paramLabel = "AFTER",
            converter = StoredPath.Converter.class,
            description = "Second snapshot or object.")
    private StoredPath after;

    private TreeDiff trees;

    @Mixin
    private LimitOptions limits;

    @Override
    protected int run() throws IOException {
        return read((store, suite) -> {
            final StoredPath.Target first = before.resolve(store, kernels(), suite);
            final StoredPath.Target second = after.resolve(store, kernels(), suite);
            final int exitCode = Math.max(
                    OmissionReport.finish(console(), before.text(), first.missingCount()),
                    OmissionReport.finish(console(), after.text(), second.missingCount()));
            final VerifyingSource source = new VerifyingSource(store, kernels(), suite.digestAlgorithm());
            trees = new TreeDiff(source, source);
            final boolean areDirectories = first.kind() == RootKind.DIRECTORY && second.kind() == RootKind.DIRECTORY;
            final boolean hasOtherMode = first.mode().isPresent()
                    && second.mode().isPresent()
                    && !first.mode().equals(second.mode());
            if (hasOtherMode || (!areDirectories && !first.root().equals(second.root()))) {
                print(
                        ".",
                        null,
                        "changed",
                        first.root().toString(),
                        second.root().toString());
                if (first.kind() == RootKind.TREE && second.kind() == RootKind.TREE) {
                    printEntries(".", first.root(), second.root());
                }
            }
            if (areDirectories) {
                final DirectoryReader reader = DirectoryReader.verifying(store, kernels(), suite.digestAlgorithm());
                new DirectoryDiff(reader, reader, limits.limits()).compare(first.root(), second.root(), this::print);
            }
            return exitCode;
        });
    }

    private void print(final DirectoryDiff.Difference difference) {
        final String path = difference.path().stream()
                .map(ByteName::bytes)
                .map(RawText::decode)
                .collect(Collectors.joining("/"));
        print(
                path,
                null,
                difference.before() == null ? "added" : difference.after() == null ? "removed" : "changed",
                content(difference.before()),
                content(difference.after()));
        if (difference.before() instanceof final DirectoryEntry.Tree first
                && difference.after() instanceof final DirectoryEntry.Tree second) {
            printEntries(path, first.root(), second.root());
        }
    }

    private void printEntries(final String path, final Digest first, final Digest second) {
        trees.open(first, second);
        while (trees.next()) {
            final String change = trees.valueBefore() == TreeDiff.ABSENT
                    ? "added"
                    : trees.valueAfter() == TreeDiff.ABSENT ? "removed" : "changed";
            print(path, MapKeyText.read(trees.key(), trees.keyLength()), change, null, null);
        }
    }

    /** Prints one difference. {@code key} is the key of a map entry, or null for a path. */
    private void print(
            final String path, final byte[] key, final String change, final String first, final String second) {
        if (json()) {
            record Difference(String path, String change, String before, String after, String key) {}
            console()
                    .line(Json.of(
                            key == null
                                    ? new Difference(path, change, first, second, null)
                                    : new Difference(path, change, null, null, MapKeyText.hex(key))));
        } else {
            final String letter = switch (change) {
                case "added" -> "A ";
                case "removed" -> "D ";
                default -> "M ";
            };
            console().line(letter + path + (key == null ? "" : "[" + MapKeyText.printable(key) + "]"));
        }
    }

    /** Returns the root of an entry, the target of a symbolic link, or null if there is no entry. */
    private static String content(final DirectoryEntry entry) {
        return switch (entry) {
            case null -> null;
            case final DirectoryEntry.File file -> file.root().toString();
            case final DirectoryEntry.Directory directory -> directory.root().toString();
            case final DirectoryEntry.Tree tree -> tree.root().toString();
            case final DirectoryEntry.Link link -> RawText.decode(link.text().bytes());
        };
    }
}
