package io.venation.bench.internal.lan;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.message.ClassPath;
import io.venation.bench.internal.message.RatioTable;
import io.venation.cli.internal.process.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes the commands of one build of Venation.
 *
 * @param name     in the results.
 * @param lib      folder with its jars, or null for those of this JVM.
 * @param launcher its script, or null to start commands with the options of this JVM.
 */
public record Build(String name, Path lib, Path launcher) {
    public static Build current() {
        final String launcher = System.getProperty("venation.launcher");
        return new Build(RatioTable.VENATION, null, launcher == null ? null : Path.of(launcher));
    }

    /** Returns a build whose commands start in the same way as those of the current one, because the launcher changes their speed. */
    public static Build other(final Path lib) throws IOException {
        final Path folder = lib.toRealPath();
        return new Build("other build", folder, current().launcher == null ? null : launcherOf(folder));
    }

    private static Path launcherOf(final Path lib) {
        final Path launcher = lib.resolve(
                        lib.endsWith("transport-aeron/target/lib") ? "../../../venation" : "../venation")
                .normalize();
        Check.that(
                Files.isRegularFile(launcher),
                launcher + " is missing. Give --other-build the lib of a whole installation or checkout");
        return launcher;
    }

    public List<String> venation(final String... arguments) {
        return launcher == null
                ? java("io.venation.cli.VenationMain", List.of(), arguments)
                : Stream.concat(Stream.of(launcher.toString()), Stream.of(arguments))
                        .toList();
    }

    /** Returns a command that runs a class of the benchmarks with the jars of this build. */
    List<String> embedding(final Class<?> main, final String... arguments) {
        return java(main.getName(), List.of(ClassPath.of(main).toString()), arguments);
    }

    private List<String> java(final String main, final List<String> entries, final String... arguments) {
        return lib == null
                ? ChildJvm.command(main, arguments)
                : ClassPath.command(
                        Stream.concat(Stream.of(lib + "/*"), entries.stream()).toList(), main, arguments);
    }
}
