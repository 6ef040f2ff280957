package io.venation.nativehash.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Loads the shared library with the C kernels, once per process. Any thread.
 *
 * <p>The library is a resource in the jar. It is extracted to a {@link ProcessDirectory}, loaded, and deleted. The
 * directory is created in {@code java.io.tmpdir}; the system property {@value #DIRECTORY_PROPERTY} names another place.
 * If the system property {@value #FILE_PROPERTY} names a library file, that file is loaded instead.
 *
 * <p>The best instruction set that this CPU supports is selected. The environment variable {@value #ISA_VARIABLE}
 * restricts the choice, for example to {@code avx2,portable}. If an instruction set gives a wrong result for a known
 * input, a warning is logged and the next best one is used.
 */
public final class NativeLibrary {
    /** The build puts the libraries into this folder of the jar. */
    static final String FOLDER = "/io/venation/nativehash/";

    static final String DIRECTORY_PROPERTY = "venation.native.dir";
    static final String FILE_PROPERTY = "venation.native.library";
    static final String ISA_VARIABLE = "VENATION_ISA";

    /** Names of the instruction sets. The index is the {@code NativeHash.ISA_*} constant. */
    private static final List<String> ISA_NAMES = List.of("portable", "avx2", "avx512", "neon");

    private static final int[] BEST_FIRST = {
        NativeHash.ISA_AVX512, NativeHash.ISA_AVX2, NativeHash.ISA_NEON, NativeHash.ISA_PORTABLE
    };

    private NativeLibrary() {}

    /** Loads the library when the first caller asks for it. */
    private static final class Load {
        static final Throwable CAUSE = run();

        private static Throwable run() {
            try {
                load();
                return null;
            } catch (final UnsatisfiedLinkError | RuntimeException e) {
                return e;
            }
        }
    }

    /**
     * Tells whether the kernels can be used. The first call loads the library.
     *
     * @return true if the library is loaded and its results for known inputs are right.
     */
    public static boolean isAvailable() {
        return unavailabilityCause() == null;
    }

    /**
     * Returns the reason why the kernels are not available.
     *
     * @return the cause, or null if the kernels are available.
     */
    public static Throwable unavailabilityCause() {
        return Load.CAUSE;
    }

    /** Throws an {@link UnsatisfiedLinkError} with the cause if the kernels are not available. */
    public static void ensureAvailable() {
        final Throwable cause = unavailabilityCause();
        if (cause != null) {
            final UnsatisfiedLinkError error =
                    new UnsatisfiedLinkError("native kernels are not available: " + cause.getMessage());
            error.initCause(cause);
            throw error;
        }
    }

    /**
     * Returns the name of an instruction set.
     *
     * @param isa one of the {@code NativeHash.ISA_*} constants.
     * @return {@code portable}, {@code avx2}, {@code avx512} or {@code neon}.
     */
    public static String isaName(final int isa) {
        return ISA_NAMES.get(isa);
    }

    /** Returns the path of the library, relative to this package. */
    static String resource() {
        final String architecture = System.getProperty("os.arch");
        return System.getProperty("os.name").toLowerCase(Locale.ROOT) + '-'
                + (architecture.equals("amd64") ? "x86_64" : architecture) + "/libvenation.so";
    }

    private static void load() {
        final Set<String> allowed = allowedIsas(System.getenv(ISA_VARIABLE));
        final String installed = System.getProperty(FILE_PROPERTY);
        if (installed == null) {
            loadFromJar();
        } else {
            System.load(installed);
        }
        select(allowed);
    }

    private static void loadFromJar() {
        final String base = System.getProperty(DIRECTORY_PROPERTY, System.getProperty("java.io.tmpdir"));
        try (InputStream library = NativeLibrary.class.getResourceAsStream(FOLDER + resource())) {
            if (library == null) {
                throw new UnsatisfiedLinkError("the jar does not contain " + resource()
                        + ". Rebuild it on this machine with a C compiler: mvn package -Dnative=required");
            }
            try (ProcessDirectory directory = ProcessDirectory.create(Files.createDirectories(Path.of(base)))) {
                final Path file = extract(library, directory.path());
                // the file has mode 0700, so access(2) denies its owner execution only if the file system is mounted
                // noexec
                if (!Files.isExecutable(file)) {
                    throw new UnsatisfiedLinkError(base + " is mounted noexec, so no library can be loaded from it."
                            + " Choose another directory: -D" + DIRECTORY_PROPERTY + "=DIR");
                }
                System.load(file.toAbsolutePath().toString());
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(
                    base + ": cannot write the native library here. Choose another directory: -D" + DIRECTORY_PROPERTY
                            + "=DIR",
                    e);
        }
    }

    private static Path extract(final InputStream library, final Path directory) throws IOException {
        final Path file = Files.createFile(
                directory.resolve("libvenation.so"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (var out = Files.newOutputStream(file)) {
            library.transferTo(out);
        }
        return file;
    }

    /** Parses the names of the allowed instruction sets. All are allowed if {@code list} is null or blank. */
    static Set<String> allowedIsas(final String list) {
        if (list == null || list.isBlank()) {
            return Set.copyOf(ISA_NAMES);
        }
        final List<String> names = List.of(list.strip().split("\\s*,\\s*"));
        if (!ISA_NAMES.containsAll(names)) {
            throw new IllegalArgumentException(
                    ISA_VARIABLE + '=' + list + ": must be a comma-separated list of " + String.join(", ", ISA_NAMES));
        }
        return Set.copyOf(names);
    }

    private static void select(final Set<String> allowed) {
        final int supported = NativeHash.supportedIsas();
        final List<String> wrong = new ArrayList<>();
        for (final int isa : BEST_FIRST) {
            if ((supported & 1 << isa) != 0 && allowed.contains(isaName(isa))) {
                NativeHash.selectIsa(isa);
                final String difference = KnownAnswers.firstDifference();
                if (difference == null) {
                    return;
                }
                wrong.add(isaName(isa) + ' ' + difference);
                System.getLogger(NativeLibrary.class.getPackageName())
                        .log(
                                Level.WARNING,
                                "the {0} kernels are not used, because they give a wrong result: {1}",
                                isaName(isa),
                                difference);
            }
        }
        throw new UnsatisfiedLinkError(
                wrong.isEmpty()
                        ? ISA_VARIABLE + '=' + String.join(",", allowed)
                                + ": not supported by this CPU and library. Allow one of " + names(supported)
                        : "the native kernels give wrong results: " + String.join(", ", wrong));
    }

    private static String names(final int mask) {
        return String.join(
                ", ",
                ISA_NAMES.stream()
                        .filter(name -> (mask & 1 << ISA_NAMES.indexOf(name)) != 0)
                        .toList());
    }
}
