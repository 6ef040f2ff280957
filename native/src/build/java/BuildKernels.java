import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds or tests the C kernels. Runs make with the first C compiler on the path and the {@code jni.h} of the JDK that
 * runs this file. If a cross compiler for aarch64 is on the path, runs make for aarch64 at the same time.
 *
 * <p>Arguments: {@code auto|required|off}, the target directory of the module, and {@code library|run_tests|check}.
 * {@code run_tests} runs the plain tests, and only for this machine.
 */
final class BuildKernels {
    private static final String CROSS_COMPILER = "aarch64-linux-gnu-gcc";

    private final Path out;
    private final Path resources;
    /** The running processes, and what each does. */
    private final Map<Process, String> makes = new LinkedHashMap<>();

    private BuildKernels(final Path out, final Path resources) {
        this.out = out;
        this.resources = resources;
    }

    public static void main(final String[] args) throws Exception {
        final String mode = args[0];
        final Path out = Path.of(args[1]).toAbsolutePath();
        final Path resources = out.resolve("classes/io/venation/nativehash");
        final String target = args[2];
        if (!List.of("auto", "required", "off").contains(mode)) {
            fail("native=" + mode + ": must be auto, required or off");
        }
        final String obstacle = mode.equals("off") ? "-Dnative=off" : obstacle();
        if (obstacle != null) {
            if (mode.equals("required")) {
                fail("native=required: " + obstacle);
            }
            if (target.equals("library")) {
                deleteLibraries(resources);
                System.out.println(
                        "native kernels: not built (" + obstacle + "). Venation will use the Vector API instead.");
            }
            return;
        }
        final BuildKernels build = new BuildKernels(out, resources);
        build.make(compiler(), target);
        if (!System.getProperty("os.arch").equals("aarch64") && !target.equals("run_tests")) {
            build.makeForAarch64(target);
        }
        build.awaitMakes();
    }

    private void makeForAarch64(final String target) throws IOException, InterruptedException {
        if (!crossCompiles()) {
            if (target.equals("library")) {
                deleteLibrary(resources.resolve("linux-aarch64"));
                System.out.println("native kernels: not built for aarch64, because " + CROSS_COMPILER
                        + " or its C library is missing");
            }
            return;
        }
        if (target.equals("library")) {
            make(CROSS_COMPILER, target);
            return;
        }
        final String emulator = firstOnPath("qemu-aarch64", "qemu-aarch64-static");
        if (emulator == null) {
            System.out.println("native kernels: not tested for aarch64, because qemu-aarch64 is not on PATH");
        } else {
            make(CROSS_COMPILER, target + "_emulated", "EMULATOR=" + emulator);
        }
    }

    private void make(final String compiler, final String target, final String... variables) throws IOException {
        final List<String> command = new ArrayList<>(List.of(
                "make",
                "--silent",
                "--jobs=" + Runtime.getRuntime().availableProcessors(),
                "--directory=src/main/c",
                "CC=" + compiler,
                "JAVA_HOME=" + System.getProperty("java.home"),
                "OUT=" + out.resolve("kernels"),
                "RESOURCES=" + resources,
                target));
        command.addAll(List.of(variables));
        makes.put(new ProcessBuilder(command).inheritIO().start(), "make " + target + " with " + compiler);
    }

    private void awaitMakes() throws InterruptedException {
        final List<String> failures = new ArrayList<>();
        for (final Map.Entry<Process, String> make : makes.entrySet()) {
            final int exit = make.getKey().waitFor();
            if (exit != 0) {
                failures.add("native kernels: " + make.getValue() + " failed with exit code " + exit);
            }
        }
        if (!failures.isEmpty()) {
            fail(String.join("\n", failures));
        }
    }

    private boolean crossCompiles() throws IOException, InterruptedException {
        if (!isOnPath(CROSS_COMPILER)) {
            return false;
        }
        final Path folder = Files.createDirectories(out.resolve("kernels"));
        final Path probe = Files.writeString(
                folder.resolve("cross-probe.c"), "#include <string.h>\nint main(void) { return 0; }\n");
        return new ProcessBuilder(
                                CROSS_COMPILER,
                                "-static",
                                "-o",
                                folder.resolve("cross-probe").toString(),
                                probe.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("cross-probe.log").toFile())
                        .start()
                        .waitFor()
                == 0;
    }

    /** Returns the reason why this machine cannot build the kernels, or null if it can. */
    private static String obstacle() {
        if (!System.getProperty("os.name").equals("Linux")) {
            return "the kernels need Linux, but this is " + System.getProperty("os.name");
        }
        if (compiler() == null) {
            return "no C compiler (cc, gcc or clang) on PATH";
        }
        return isOnPath("make") ? null : "no make on PATH";
    }

    private static String compiler() {
        final String chosen = System.getenv("CC");
        if (chosen != null && !chosen.isBlank()) {
            return chosen;
        }
        return firstOnPath("cc", "gcc", "clang");
    }

    private static String firstOnPath(final String... names) {
        for (final String name : names) {
            if (isOnPath(name)) {
                return name;
            }
        }
        return null;
    }

    private static boolean isOnPath(final String name) {
        for (final String folder : System.getenv().getOrDefault("PATH", "").split(":")) {
            if (Files.isExecutable(Path.of(folder, name))) {
                return true;
            }
        }
        return false;
    }

    /** Deletes the libraries of earlier builds, so that they do not get into the jar. */
    private static void deleteLibraries(final Path resources) throws IOException {
        if (Files.isDirectory(resources)) {
            try (var folders = Files.newDirectoryStream(resources, "linux-*")) {
                for (final Path folder : folders) {
                    deleteLibrary(folder);
                }
            }
        }
    }

    private static void deleteLibrary(final Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve("libvenation.so"));
        Files.deleteIfExists(folder);
    }

    private static void fail(final String message) {
        System.err.println(message);
        System.exit(1);
    }
}
