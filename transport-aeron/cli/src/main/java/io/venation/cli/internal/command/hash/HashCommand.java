package io.venation.cli.internal.command.hash;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.KernelName;
import io.venation.cli.internal.option.SuiteName;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.file.internal.Failures;
import io.venation.hashing.DigestAlgorithm;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation hash}, which writes and checks the lists of b3sum and of {@code sha3sum -a 256}. */
@Command(
        name = "hash",
        description = "Print or check BLAKE3 or SHA3-256 sums, in the format of b3sum and sha3sum -a 256.",
        footer = {"", "Examples:", "  venation hash docs/* > sums", "  venation hash --check sums"})
public final class HashCommand implements VenationCommand {
    private static final String STANDARD_INPUT = "-";

    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "FILE",
            description =
                    "Files to hash, or with --check files of sums. Without a FILE, or for -, read standard input.")
    private List<String> files = List.of(STANDARD_INPUT);

    @Option(
            names = "--suite",
            paramLabel = "blake3|sha3",
            defaultValue = "blake3",
            converter = SuiteName.class,
            description = "Hash function (default ${DEFAULT-VALUE}).")
    private DigestAlgorithm suite;

    @Option(
            names = "--kernel",
            paramLabel = "auto|native|vector|scalar",
            defaultValue = "auto",
            converter = KernelName.class,
            description = "Kernels that compute BLAKE3 (default ${DEFAULT-VALUE}).")
    private String kernel;

    @Option(
            names = {"-c", "--check"},
            description = "Read sums from the files and check them.")
    private boolean check;

    @Option(names = "--quiet", description = "With --check: print only failures.")
    private boolean quiet;

    private Console console;
    private InputHasher hasher;

    /** Creates the command for {@code ServiceLoader}. */
    public HashCommand() {}

    @Override
    public Integer call() {
        if (quiet && !check) {
            throw new ParameterException(spec.commandLine(), "--quiet needs --check");
        }
        console = Console.of(spec);
        hasher = new InputHasher(suite, KernelName.select(kernel));
        boolean ok = true;
        for (final String name : files) {
            ok &= check ? checkList(name) : print(name);
        }
        return ok ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
    }

    private boolean print(final String name) {
        try {
            Terminal.exactLine(console, hash(name).text());
            return true;
        } catch (final IOException e) {
            console.error(name + ": " + Failures.reason(e));
            return false;
        }
    }

    private boolean checkList(final String name) {
        try {
            if (name.equals(STANDARD_INPUT)) {
                return checkLines(Channels.newInputStream(console.in()), name);
            }
            try (InputStream list = Files.newInputStream(Path.of(name))) {
                return checkLines(list, name);
            }
        } catch (final IOException e) {
            throw new CommandFailure(name + ": " + Failures.reason(e), e);
        }
    }

    private boolean checkLines(final InputStream list, final String name) throws IOException {
        final TypedText lines = new TypedText(list, name, SumLine.LINE_BREAK);
        boolean ok = true;
        boolean hasEntry = false;
        for (TypedText.Line line = lines.next(); line != null; line = lines.next()) {
            if (!line.text().isEmpty()) {
                hasEntry = true;
                ok &= checkLine(line);
            }
        }
        if (!hasEntry) {
            throw new IOException("contains no sums, so nothing was checked. Check the command that has written it");
        }
        return ok;
    }

    private boolean checkLine(final TypedText.Line line) {
        final Optional<SumLine> parsed = SumLine.parse(line.exact());
        if (parsed.isEmpty()) {
            console.error(line.problem("must be 64 hexadecimal digits, two spaces and a name with valid escapes"));
            return false;
        }
        final SumLine listed = parsed.get();
        try {
            final boolean isEqual = hash(listed.name()).equals(listed);
            if (!isEqual || !quiet) {
                Terminal.exactLine(console, listed.result(isEqual ? "OK" : "FAILED"));
            }
            return isEqual;
        } catch (final IOException e) {
            Terminal.exactLine(console, listed.result("FAILED (" + Failures.reason(e) + ")"));
            if (!listed.name().equals(TypedText.strip(listed.name()))) {
                console.error(
                        line.problem("the name starts or ends with a space. Remove it, unless it belongs to the name"));
            }
            return false;
        }
    }

    private SumLine hash(final String name) throws IOException {
        if (name.equals(STANDARD_INPUT)) {
            return SumLine.of(hasher.hashStream(console.in()), name);
        }
        try (FileChannel file = FileChannel.open(Path.of(name))) {
            return SumLine.of(hasher.hashFile(file), name);
        }
    }
}
