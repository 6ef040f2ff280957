package io.venation.cli;

import io.venation.nativehash.NativeLibrary;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.agrona.IoUtil;

/**
 * Creates a cache of classes for the processes of the tests, as the launcher does for the commands. A node then needs half the processor
 * time to start. Each JVM with tests creates its own cache in {@code target} before it starts the first process, and deletes it at its end.
 */
final class ClassArchive {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));
    private static final Path FLAGS = ROOT.resolve(".config/jvm.options");
    private static final Pattern CONVERTED = Pattern.compile("/(picocli-\\d|bcprov-)[^/]*\\.jar$");

    /** Flags, class path and cache of the processes that this JVM starts. */
    static final List<String> OPTIONS = create();

    private static final String VECTOR_MODULE = "--add-modules=jdk.incubator.vector";

    private ClassArchive() {}

    private static List<String> create() {
        final Path directory = Path.of(
                        "target", "class-archive-" + ProcessHandle.current().pid())
                .toAbsolutePath();
        final Path cache = directory.resolve("classes.aot");
        final Path content = directory.resolve("content");
        IoUtil.delete(directory.toFile(), true); // of a killed process
        IoUtil.ensureDirectoryExists(content.toFile(), "content");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> IoUtil.delete(directory.toFile(), true)));
        final List<String> options = new ArrayList<>();
        try {
            Files.writeString(content.resolve("file"), "content");
            final String flags = Files.readString(FLAGS);
            // With an incubator module, the JVM uses only a part of the cache.
            options.add("@"
                    + Files.writeString(
                            directory.resolve("jvm.options"),
                            NativeLibrary.isAvailable() ? flags.replace(VECTOR_MODULE, "") : flags));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        options.addAll(List.of("-cp", String.join(File.pathSeparator, jars(directory))));
        run(Forked.java(
                options,
                "-XX:TieredStopAtLevel=1",
                "-XX:AOTCacheOutput=" + cache,
                "-Dvenation.line.loopback=true",
                CacheTraining.class.getName(),
                content.toString(),
                directory.resolve("work").toString()));
        options.add("-XX:AOTCache=" + cache);
        options.addAll(TriedNode.COMPILE_ON_DEMAND);
        options.add("-Xlog:aot*=off,cds*=off"); // the tests read all output
        return options;
    }

    /** Returns the class path. The JVM archives only classes from jars, so each directory becomes a jar. */
    private static List<String> jars(final Path directory) {
        final List<String> jars = new ArrayList<>();
        for (final String entry : converted(directory.resolve("lib"))) {
            if (entry.isEmpty() || !Files.isDirectory(Path.of(entry))) {
                jars.add(entry);
                continue;
            }
            final String jar = directory.resolve(jars.size() + ".jar").toString();
            final int exitCode = ToolProvider.findFirst("jar")
                    .orElseThrow()
                    .run(System.out, System.err, "--create", "--no-compress", "--file", jar, "-C", entry, ".");
            if (exitCode != 0) {
                throw new IllegalStateException("no jar of " + entry);
            }
            jars.add(jar);
        }
        return jars;
    }

    /**
     * Returns the class path of this JVM, with picocli and BouncyCastle as the build converts them for the launcher. The cache takes no
     * classes from the original jars.
     */
    private static List<String> converted(final Path lib) {
        final List<String> entries =
                List.of(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                        .split(File.pathSeparator));
        final List<String> originals =
                entries.stream().filter(CONVERTED.asPredicate()).toList();
        run(Forked.java(
                List.of("-XX:TieredStopAtLevel=1", "-cp", String.join(File.pathSeparator, originals)),
                ROOT.resolve("transport-aeron/src/build/java/BuildProduct.java").toString(),
                lib.toString(),
                "no jar of this module",
                FLAGS.toString(),
                Instant.EPOCH.toString()));
        return entries.stream()
                .map(entry -> originals.contains(entry)
                        ? lib.resolve(Path.of(entry).getFileName()).toString()
                        : entry)
                .toList();
    }

    private static void run(final List<String> command) {
        try {
            final Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            final String output = new String(process.getInputStream().readAllBytes());
            if (process.waitFor() != 0) {
                throw new IllegalStateException(output);
            }
        } catch (final IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
