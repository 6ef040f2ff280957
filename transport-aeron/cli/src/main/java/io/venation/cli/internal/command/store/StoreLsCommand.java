package io.venation.cli.internal.command.store;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.EntryJson;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.MapKeyText;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryReader;
import io.venation.object.ReferenceKind;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.snapshot.Snapshots;
import io.venation.store.StoreView;
import io.venation.store.internal.VerifyingSource;
import io.venation.tree.TreeCursor;
import io.venation.tree.TypedValue;
import io.venation.tree.ValueForm;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code venation store ls}. */
@Command(
        name = "ls",
        description = "List the roots of a store, or the entries of a stored directory or ordered map.",
        footer = {
            "",
            "Examples:",
            "  venation store ls --store /srv/store",
            "  venation store ls monday/docs --store /srv/store"
        })
public final class StoreLsCommand extends SingleStoreCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "OBJECT[/PATH]",
            converter = StoredPath.Converter.class,
            description = "Directory or ordered map to list (default: all roots). OBJECT is " + StoredPath.OBJECT + ".")
    private StoredPath path;

    @Override
    protected int run() throws IOException {
        return read(path == null ? this::listRoots : this::list);
    }

    private int listRoots(final StoreView store, final Suite suite) {
        final Map<Digest, String> names = new HashMap<>();
        new Snapshots(store, kernels(), suite.digestAlgorithm())
                .list()
                .forEach(snapshot -> names.put(snapshot.digest(), snapshot.name()));
        int missingCount = 0;
        for (final Digest root : store.roots().keySet().stream()
                .sorted(Comparator.comparing(Digest::toString))
                .toList()) {
            final Optional<String> kind = names.containsKey(root)
                    ? Optional.of("snapshot")
                    : StoredPath.findKind(store, root).map(found -> found.name().toLowerCase(Locale.ROOT));
            missingCount += kind.isEmpty() ? 1 : 0;
            print(root, kind.orElse("missing"), Optional.ofNullable(names.get(root)));
        }
        if (missingCount > 0) {
            throw new CommandFailure("missing roots: " + missingCount
                    + ". Check the store: venation store verify --store " + location());
        }
        return VenationMain.EXIT_OK;
    }

    private int list(final StoreView source, final Suite suite) {
        final StoredPath.Target object = path.resolve(source, kernels(), suite);
        switch (object.kind()) {
            case DIRECTORY -> {
                final DirectoryReader reader = DirectoryReader.verifying(source, kernels(), suite.digestAlgorithm());
                reader.open(object.root());
                reader.forEach(this::print);
            }
            case TREE -> {
                final TreeCursor cursor =
                        new TreeCursor(new VerifyingSource(source, kernels(), suite.digestAlgorithm()));
                cursor.open(object.root());
                for (boolean isThere = cursor.first(); isThere; isThere = cursor.next()) {
                    print(cursor);
                }
            }
            case FILE, FRAME -> throw new CommandFailure(path.text() + ": is not a directory or an ordered map");
        }
        return OmissionReport.finish(console(), path.text(), object.missingCount());
    }

    /** Prints an entry of an ordered map: the kind and the length of its value, and its key. */
    private void print(final TreeCursor entry) {
        final byte[] key = MapKeyText.read(entry.key(), entry.keyLength());
        final boolean isTyped = entry.form() == ValueForm.TYPED;
        final ReferenceKind kind = isTyped ? TypedValue.kind(entry.value()) : null;
        final long length = kind != null
                ? TypedValue.length(entry.value())
                : entry.valueLength() - (isTyped ? TypedValue.BYTES_OFFSET : 0);
        final String what = kind == null ? "bytes" : kind.name().toLowerCase(Locale.ROOT);
        if (json()) {
            record Entry(String key, String kind, long length, Digest root) {}
            final Digest root = kind == null ? null : TypedValue.root(entry.value());
            console().line(Json.of(new Entry(MapKeyText.hex(key), what, length, root)));
        } else {
            console().line("%-9s %12d %s".formatted(what, length, MapKeyText.printable(key)));
        }
    }

    /** Prints a root. A snapshot has a name. */
    private void print(final Digest root, final String kind, final Optional<String> name) {
        if (json()) {
            record Root(Digest root, String kind, String name) {}
            console().line(Json.of(new Root(root, kind, name.orElse(null))));
        } else {
            console()
                    .line(Terminal.digest(console(), root) + " " + kind
                            + name.map(text -> " " + text).orElse(""));
        }
    }

    private void print(final DirectoryEntry stored) {
        final EntryJson entry = EntryJson.of(stored);
        if (json()) {
            console().line(Json.of(entry));
        } else {
            final String what = entry.text() != null
                    ? "link      ---            -"
                    : "%-9s %s %12d".formatted(entry.kind(), Objects.toString(entry.mode(), "---"), entry.length());
            console()
                    .line(what + " " + entry.modified().truncatedTo(ChronoUnit.SECONDS) + " " + entry.name()
                            + (entry.text() == null ? "" : " -> " + entry.text()));
        }
    }
}
