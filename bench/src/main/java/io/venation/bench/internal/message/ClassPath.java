package io.venation.bench.internal.message;

import io.venation.cli.internal.process.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Prepares JVMs whose jars differ from those of this one. */
public final class ClassPath {
    private ClassPath() {}

    /** Returns the jar or the folder that contains a class. */
    public static Path of(final Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (final URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    public static boolean hasJar(final Path folder, final String prefix) throws IOException {
        if (!Files.isDirectory(folder)) {
            return false;
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .anyMatch(name -> name.startsWith(prefix) && name.endsWith(".jar"));
        }
    }

    /** Returns a command that runs a class of the benchmarks with the jars of another build, and with no class of this one's product. */
    public static List<String> ofOtherBuild(final Path lib, final Class<?> main, final String... arguments) {
        return command(
                List.of(lib + "/*", of(main).toString(), of(Histogram.class).toString()), main.getName(), arguments);
    }

    /** Returns a command with the options of this JVM, except those that name files of this build. */
    public static List<String> command(final List<String> entries, final String main, final String... arguments) {
        final List<String> command = new ArrayList<>(ChildJvm.command(main, arguments));
        command.removeIf(word -> word.startsWith("-XX:AOTCache=") || word.startsWith("-Dvenation.native.library="));
        command.set(command.indexOf("-cp") + 1, String.join(File.pathSeparator, entries));
        return command;
    }
}
