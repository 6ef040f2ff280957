package io.venation.cli;

import io.venation.cli.internal.trial.TriedNode;
import io.venation.nativehash.internal.NativeLibrary;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.agrona.IoUtil;

/**
 * Creates a cache of classes for the processes of the tests, as the launcher does for the commands. A node then needs half the processor
 * time to start. All JVMs with tests share one cache in {@code target}. The first one that starts a process creates it, unless it is up to date.
 */
final class ClassArchive {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));
    private static final Path FLAGS = ROOT.resolve(".config");
    private static final String CONVERTER =
            ROOT.resolve("transport-aeron/src/build/java/BuildProduct.java").toString();
    private static final Pattern CONVERTED = Pattern.compile("/(picocli-\\d|bcprov-)[^/]*\\.jar$");

    private static final Path DIRECTORY = Path.of("target", "class-archive").toAbsolutePath();
    private static final List<String> CLASS_PATH =
            List.of(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                    .split(File.pathSeparator));

    /** Flags, class path and cache of the processes that this JVM starts. */
    static final List<String> OPTIONS = open();

    private static final String VECTOR_MODULE = "--add-modules=jdk.incubator.vector";

    private ClassArchive() {}

    /** The file {@code options} marks a complete cache. Its first line is the {@link #version}. */
    private static List<String> open() {
        final Path file = DIRECTORY.resolve("options");
        try (FileChannel lock = FileChannel.open(
                DIRECTORY.resolveSibling("class-archive.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            final String version = version();
            if (Files.notExists(file) || !Files.readAllLines(file).getFirst().equals(version)) {
                IoUtil.delete(DIRECTORY.toFile(), true);
                final String text = version + "\n" + String.join("\n", create(DIRECTORY));
                Files.move(Files.writeString(DIRECTORY.resolve("options.new"), text), file);
            }
            return Files.readAllLines(file).stream().skip(1).toList();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a text that changes with everything that {@link #create} depends on. */
    private static String version() throws IOException {
        final List<String> files = new ArrayList<>();
        for (final String entry : Stream.concat(CLASS_PATH.stream(), Stream.of(FLAGS.toString(), CONVERTER))
                .toList()) {
            if (new File(entry).exists()) {
                try (Stream<Path> all = Files.walk(Path.of(entry))) {
                    all.sorted()
                            .forEach(
                                    each -> files.add(each + " " + each.toFile().lastModified()));
                }
            }
        }
        return System.getProperty("java.home") + " " + Runtime.version() + " " + NativeLibrary.isAvailable() + " "
                + UUID.nameUUIDFromBytes(files.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> create(final Path directory) throws IOException {
        final Path cache = directory.resolve("classes.aot");
        final Path content = Files.createDirectories(directory.resolve("content"));
        Files.writeString(content.resolve("file"), "content");
        final String flags =
                Files.readString(FLAGS.resolve("jvm.options")) + Files.readString(FLAGS.resolve("command.options"));
        final List<String> options = new ArrayList<>();
        // With an incubator module, the JVM uses only a part of the cache.
        options.add("@"
                + Files.writeString(
                        directory.resolve("jvm.options"),
                        NativeLibrary.isAvailable() ? flags.replace(VECTOR_MODULE, "") : flags));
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
        options.add("-XX:ArchiveRelocationMode=0"); // maps the cache without rewriting its addresses
        // A driver then has 8,192 counters. With the default number, each driver would touch 40 MiB at its start.
        options.add("-Daeron.counters.buffer.length=1m");
        if (System.getProperty("os.name").equals("Linux")) {
            options.add("-XX:+UseTransparentHugePages");
        }
        options.add("-Xlog:aot*=off,cds*=off,pagesize=off:stderr"); // the tests read all output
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
        final List<String> originals =
                CLASS_PATH.stream().filter(CONVERTED.asPredicate()).toList();
        run(Forked.java(
                List.of("-XX:TieredStopAtLevel=1", "-cp", String.join(File.pathSeparator, originals)),
                CONVERTER,
                lib.toString(),
                "no jar of this module",
                FLAGS.toString(),
                Instant.EPOCH.toString()));
        return CLASS_PATH.stream()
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
