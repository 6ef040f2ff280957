package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Json;
import io.venation.consensus.internal.Branches;
import io.venation.consensus.internal.Evidence;
import io.venation.node.Certificate;
import io.venation.security.NodeId;
import io.venation.store.internal.StoreFiles;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger compare}. */
@Command(
        name = "compare",
        description = "Find the members that have lied, in the certificates of two members.",
        footer = {
            "",
            "Members that do not trust each other record the certificates of each epoch in the directory of their node:"
                    + " evidence/EPOCH.certificates. If two of them have decided different commands, more than a third of the members"
                    + " have lied. The command then writes evidence against them, and exits with 1. It needs no running node.",
            "",
            "Example:",
            "  venation ledger compare site-a/2.certificates site-b/2.certificates"
        })
public final class LedgerCompareCommand implements Callable<Integer> {
    /** Characters of a line that count. The longest certificates need about 3,700. */
    private static final int LINE_LIMIT = 8_192;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "FILE", arity = "2", description = "The files of two members, for the same epoch.")
    private List<Path> files;

    @Option(names = "--into", paramLabel = "DIR", description = "Folder for the evidence (default: the current one).")
    private Path into = Path.of("");

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    private final List<InputStream> opened = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        final Branches.Result result;
        try {
            final Branches branches = branches(files.getFirst());
            branches(files.getLast());
            if (!header(files.getFirst()).equals(header(files.getLast()))) {
                throw new CommandFailure(
                        files.getLast() + ": belongs to another epoch or ledger than " + files.getFirst());
            }
            result = branches.compare(() -> lines(files.getFirst()), () -> lines(files.getLast()));
            if (result.evidence().isEmpty()) {
                files.forEach(file -> requireCertificate(branches, file));
            }
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        } finally {
            CloseHelper.quietCloseAll(opened);
        }
        print(result);
        if (!result.evidence().isEmpty()) {
            throw new CommandFailure("members have lied. Anyone can check the evidence: venation inspect FILE");
        }
        return VenationMain.EXIT_OK;
    }

    private void requireCertificate(final Branches branches, final Path file) {
        final Iterator<String> lines = lines(file);
        while (lines.hasNext()) {
            if (branches.compare(List.of(lines.next()), List.of()).count() > 0) {
                return;
            }
        }
        throw new CommandFailure(
                file + ": contains no valid certificate, so nothing was compared. Use the file of another member");
    }

    private void print(final Branches.Result result) throws IOException {
        final Console console = Console.of(spec);
        final List<Map<String, String>> lies = new ArrayList<>();
        for (final Evidence evidence : result.evidence()) {
            final NodeId liar = NodeId.of(evidence.liar());
            final Path file = into.resolve(liar + ".evidence");
            Files.createDirectories(into.toAbsolutePath());
            StoreFiles.PLAIN.replace(file.toAbsolutePath(), ByteBuffer.wrap(evidence.toBytes()));
            lies.add(Map.of("node", liar.toString(), "lie", evidence.lie(), "file", file.toString()));
            if (!json) {
                console.line("node " + liar + " has lied: " + evidence.lie() + ", " + file);
            }
        }
        console.line(
                json
                        ? Json.of(Map.of("certificates", result.count(), "lies", lies))
                        : result.count() + " certificates, evidence against " + lies.size() + " members");
    }

    private String header(final Path file) {
        final Iterator<String> lines = lines(file);
        return lines.hasNext() ? lines.next() : "";
    }

    private Branches branches(final Path file) {
        try {
            return Branches.of(header(file), Certificate::isValid);
        } catch (final IllegalArgumentException e) {
            throw new CommandFailure(file + ": contains no certificates of a member: " + e.getMessage());
        }
    }

    private Iterator<String> lines(final Path file) {
        try {
            final InputStream input = new BufferedInputStream(Files.newInputStream(file));
            opened.add(input);
            return Stream.generate(() -> line(file, input))
                    .takeWhile(Objects::nonNull)
                    .iterator();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the next line, or null at the end. A longer line counts as several, because the file comes from another owner. */
    private static String line(final Path file, final InputStream input) {
        final StringBuilder line = new StringBuilder();
        try {
            int next = input.read();
            while (next >= 0 && next != '\n' && line.length() < LINE_LIMIT) {
                line.append((char) next);
                next = input.read();
            }
            return next < 0 && line.isEmpty() ? null : line.toString();
        } catch (final IOException e) {
            throw new CommandFailure(file + ": " + e.getMessage(), e);
        }
    }
}
