import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Builds a Java runtime with the modules that the command needs, for machines without Java.
 *
 * <p>Argument: the directory of the runtime.
 */
final class BuildRuntime {
    private static final String MODULES = "java.base,java.compiler,java.logging,java.management,java.naming,"
            + "jdk.httpserver,jdk.incubator.vector,jdk.jfr,jdk.management,jdk.net,jdk.unsupported";

    private BuildRuntime() {}

    public static void main(final String[] args) throws IOException {
        final Path runtime = Path.of(args[0]);
        if (Files.exists(runtime)) {
            try (Stream<Path> files = Files.walk(runtime)) {
                for (final Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        // the launcher reads the version and the platform from the file release
        final Path release = Path.of(System.getProperty("java.home"), "release");
        final List<String> command = List.of(
                "--add-modules=" + MODULES,
                "--output=" + runtime,
                "--release-info=" + release,
                "--strip-debug",
                "--no-header-files",
                "--no-man-pages",
                "--compress=zip-6");
        System.exit(ToolProvider.findFirst("jlink")
                .orElseThrow()
                .run(System.out, System.err, command.toArray(String[]::new)));
    }
}
