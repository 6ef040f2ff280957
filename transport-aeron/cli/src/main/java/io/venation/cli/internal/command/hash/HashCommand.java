package io.venation.cli.internal.command.hash;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.KernelName;
import io.venation.cli.internal.option.SuiteName;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.hashing.Blake3;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation hash}, with the options and the output of b3sum and of {@code sha3sum -a 256}. */
@Command(
        name = "hash",
        description = "Print or check BLAKE3 sums as b3sum does, or SHA3-256 sums as sha3sum -a 256 does.",
        footer = {"", "Examples:", "  venation hash docs/* > sums", "  venation hash --check sums"})
public final class HashCommand implements VenationCommand {
    private static final String STANDARD_INPUT = "-";

    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "FILE",
            description =
                    "Files to hash, or with --check files of sums. Without a FILE, or for -, read standard input.")
    private List<String> files = List.of();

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

    @Option(names = "--keyed", description = "Compute keyed hashes. The key is 32 raw bytes on standard input.")
    private boolean keyed;

    @Option(
            names = "--derive-key",
            paramLabel = "CONTEXT",
            description = "Derive keys from the files for this context.")
    private String context;

    @Option(
            names = {"-l", "--length"},
            paramLabel = "LEN",
            description = "Length of the output in bytes (default 32).")
    private Long length;

    @Option(
            names = "--num-threads",
            paramLabel = "NUM",
            description = "Maximum number of threads (default and 0: one per core).")
    private int threads;

    @Option(names = "--no-mmap", description = "Use one thread. The name is b3sum's; this command never maps files.")
    private boolean noMmap;

    @Option(names = "--no-names", description = "Omit the file names.")
    private boolean noNames;

    @Option(names = "--raw", description = "Write the output as raw bytes instead of hex. Takes one FILE.")
    private boolean raw;

    @Option(
            names = {"-c", "--check"},
            description = "Read sums from the files and check them.")
    private boolean check;

    @Option(names = "--quiet", description = "With --check: print only failures.")
    private boolean quiet;

    /** Creates the command for {@code ServiceLoader}. */
    public HashCommand() {}

    @Override
    public Integer call() throws IOException {
        checkUsage();
        final Console console = Console.of(spec);
        final SumFormat format = suite == DigestAlgorithm.BLAKE3 ? new B3sumFormat() : new Sha3sumFormat();
        final InputHasher hasher = new InputHasher(digest(console), noMmap ? 1 : threadCount());
        final List<String> names = files.isEmpty() ? List.of(STANDARD_INPUT) : files;
        boolean ok = true;
        for (final String name : names) {
            ok &= check ? check(format, hasher, name, console) : print(format, hasher, name, console);
        }
        return ok ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
    }

    private void checkUsage() {
        final boolean sha3 = suite == DigestAlgorithm.SHA3_256;
        refuse(keyed && context != null, "Use either --keyed or --derive-key, not both");
        refuse(keyed && files.isEmpty(), "--keyed needs a FILE, because it reads the key from standard input");
        refuse(raw && files.size() > 1, "--raw takes one FILE");
        refuse(check && (keyed || context != null), "--check cannot be combined with --keyed or --derive-key");
        refuse(check && length != null, "--check cannot be combined with --length");
        refuse(check && (raw || noNames), "--check cannot be combined with --raw or --no-names");
        refuse(quiet && !check, "--quiet needs --check");
        refuse(
                sha3 && (keyed || context != null || length != null),
                "--suite sha3 cannot be combined with --keyed, --derive-key or --length");
        refuse(length != null && length < 0, "--length=" + length + ": must be at least 0");
        refuse(threads < 0, "--num-threads=" + threads + ": must be at least 0");
    }

    private void refuse(final boolean condition, final String message) {
        if (condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private int threadCount() {
        return threads == 0 ? Runtime.getRuntime().availableProcessors() : threads;
    }

    private InputDigest digest(final Console console) throws IOException {
        if (suite == DigestAlgorithm.SHA3_256) {
            return InputDigest.sha3();
        }
        final FrameKernels kernels = KernelName.select(kernel);
        if (keyed) {
            return InputDigest.blake3(Blake3.keyed(kernels, key(console)));
        }
        return InputDigest.blake3(context == null ? Blake3.hasher(kernels) : Blake3.deriveKey(kernels, context));
    }

    private static byte[] key(final Console console) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(Blake3.KEY_LENGTH + 1);
        while (bytes.hasRemaining() && console.in().read(bytes) >= 0) {
            // read to the end of the input, or one byte more than the key
        }
        if (!bytes.hasRemaining()) {
            throw new CommandFailure("read more than " + Blake3.KEY_LENGTH + " key bytes from stdin");
        }
        if (bytes.position() < Blake3.KEY_LENGTH) {
            throw new CommandFailure(
                    "expected " + Blake3.KEY_LENGTH + " key bytes from stdin, found " + bytes.position());
        }
        return Arrays.copyOf(bytes.array(), Blake3.KEY_LENGTH);
    }

    private HashInput input(final String name, final Console console) throws IOException {
        return name.equals(STANDARD_INPUT) ? HashInput.of(console.in()) : HashInput.open(name);
    }

    private boolean print(final SumFormat format, final InputHasher hasher, final String name, final Console console) {
        final InputDigest digest;
        try {
            digest = hash(hasher, name, console);
        } catch (final IOException e) {
            console.error(name + ": " + format.reason(e));
            return false;
        }
        final long outputLength = length == null ? Blake3.HASH_LENGTH : length;
        if (raw) {
            digest.output(outputLength, console::write);
        } else {
            format.print(digest, outputLength, noNames ? null : name, console);
        }
        return true;
    }

    private boolean check(final SumFormat format, final InputHasher hasher, final String name, final Console console) {
        try (HashInput input = input(name, console)) {
            final TypedText lines = SumFormat.lines(input, name);
            return format.check(
                    name, lines, quiet, file -> hash(hasher, file, console).sum(), console);
        } catch (final IOException e) {
            throw new CommandFailure(name + ": " + format.reason(e), e);
        }
    }

    private InputDigest hash(final InputHasher hasher, final String name, final Console console) throws IOException {
        if (keyed && name.equals(STANDARD_INPUT)) {
            throw new IOException("Cannot open `-` in keyed mode");
        }
        try (HashInput input = input(name, console)) {
            return hasher.hash(input);
        }
    }
}
