package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallProfile;
import io.venation.file.Excludes;
import io.venation.file.OmittedEntries;
import io.venation.file.SourceOptions;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes random file trees, and updates one copy with Venation and one with rsync, with random options. Both copies must be equal.
 * {@code -Dvenation.rsync.seeds=N} runs more seeds.
 */
@SmallProfile
final class RsyncComparisonTest {
    private static final LinkOption NOFOLLOW = LinkOption.NOFOLLOW_LINKS;
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
    private static final int ROUND_COUNT = 5;
    /** All times of a source are earlier. A later time is that of a run. */
    private static final long TIME_LIMIT_SECONDS = 1_500_000_000;

    private static final List<String> NAMES = List.of("a", "A", "b", "c d", "e.log");
    private static final List<String> PATTERNS =
            List.of("*.log", "/a", "b/", "a/b", "A/**", "b/***", "**/c d", "[!a-z]", "?/?", "/*/a", "+ b", "+ */");

    private SplittableRandom random;

    @Test
    void shouldGiveTheSameCopyAsRsync(@TempDir final Path folder) throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v rsync").start().waitFor() == 0, "needs rsync");
        try (TestLink link = new TestLink(TestLink.Channel.IPC, null)) {
            for (int seed = 0; seed < Integer.getInteger("venation.rsync.seeds", 6); seed++) {
                random = new SplittableRandom(seed);
                final Path source = Files.createDirectories(folder.resolve(seed + "/source"));
                link.permitting(source.resolveSibling("venation"));
                final boolean keepsHardLinks = random.nextBoolean();
                for (int round = 0; round < ROUND_COUNT; round++) {
                    for (int i = 0; i < (round == 0 ? 40 : 8); i++) {
                        change(source);
                    }
                    for (final Path path : entries(source)) {
                        if (Files.getLastModifiedTime(path, NOFOLLOW).to(TimeUnit.SECONDS) >= TIME_LIMIT_SECONDS) {
                            setTime(path);
                        }
                    }
                    compare(link, source, keepsHardLinks, "seed " + seed + ", round " + round);
                }
            }
        }
    }

    private <T> T any(final List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<Path> entries(final Path top) throws IOException {
        try (Stream<Path> paths = Files.walk(top)) {
            return paths.sorted().toList();
        }
    }

    private void setTime(final Path path) throws IOException {
        Files.setAttribute(
                path,
                "lastModifiedTime",
                FileTime.from(random.nextLong(TIME_LIMIT_SECONDS), TimeUnit.SECONDS),
                NOFOLLOW);
    }

    private void change(final Path source) throws IOException {
        final List<Path> entries = entries(source);
        final Path old = any(entries);
        final Path fresh = any(entries.stream()
                        .filter(path -> Files.isDirectory(path, NOFOLLOW))
                        .toList())
                .resolve(any(NAMES));
        final boolean isFile = Files.isRegularFile(old, NOFOLLOW);
        final boolean areApart = !fresh.startsWith(old) && !old.startsWith(fresh);
        final int choice = random.nextInt(14);
        if (choice < 3) {
            Files.createDirectory(cleared(fresh));
        } else if (choice == 3) {
            Files.createSymbolicLink(cleared(fresh), Path.of("../missing", any(NAMES)));
        } else if (choice == 4 && isFile && areApart) {
            Files.createLink(cleared(fresh), old);
        } else if (choice == 5 && areApart) {
            Files.move(old, cleared(fresh));
        } else if (choice == 6 && !old.equals(source)) {
            cleared(old);
        } else if (choice == 7 && !Files.isSymbolicLink(old)) {
            Files.setAttribute(old, "unix:mode", 0700 | random.nextInt(0100));
        } else if (choice == 8 && IS_ROOT) {
            Files.setAttribute(old, any(List.of("unix:uid", "unix:gid")), 1234 + random.nextInt(2), NOFOLLOW);
        } else if (choice == 9) {
            setTime(old);
        } else if (choice == 10 && isFile && Files.size(old) > 0) {
            final FileTime time = Files.getLastModifiedTime(old);
            final byte[] bytes = Files.readAllBytes(old);
            bytes[random.nextInt(bytes.length)]++;
            Files.setLastModifiedTime(Files.write(old, bytes), time);
        } else {
            final byte[] bytes = new byte[any(List.of(0, 1, 100, 12_288, 100_000))];
            random.nextBytes(bytes);
            Files.write(cleared(fresh), bytes);
        }
    }

    private static Path cleared(final Path path) throws IOException {
        for (final Path entry : Files.exists(path, NOFOLLOW) ? entries(path).reversed() : List.<Path>of()) {
            Files.delete(entry);
        }
        return path;
    }

    private void compare(final TestLink link, final Path source, final boolean keepsHardLinks, final String label)
            throws Exception {
        // Unlike rsync's default, Venation notices an edit that keeps length and time.
        final List<String> command = new ArrayList<>(List.of("rsync", "-rlpt", "--ignore-times", "--out-format=%n"));
        final Set<TransferFeature> features = EnumSet.noneOf(TransferFeature.class);
        final boolean deletesBefore = random.nextBoolean();
        if (random.nextBoolean()) {
            features.add(TransferFeature.INCREMENTAL);
        }
        if (random.nextInt(3) > 0) {
            features.add(TransferFeature.DELETE);
            command.add(deletesBefore ? "--delete-before" : "--delete");
        }
        if (keepsHardLinks) {
            features.add(TransferFeature.HARD_LINKS);
            command.add("--hard-links");
        }
        if (IS_ROOT) {
            features.add(TransferFeature.OWNERS);
            command.addAll(List.of("-og", "--numeric-ids"));
        } else {
            features.add(TransferFeature.KEEP_MODES);
        }
        final List<String> patterns =
                Stream.generate(() -> any(PATTERNS)).limit(random.nextInt(3)).toList();
        patterns.forEach(pattern -> command.add("--exclude=" + pattern));
        final Path expected = source.resolveSibling("rsync");
        command.addAll(List.of(source + "/", expected.toString()));
        final Excludes excludes =
                Excludes.of(patterns.stream().map(Forger::bytes).toList());
        for (final Path path : entries(source)) { // rsync empties an excluded directory that is in the way of a file
            final Path relative = source.relativize(path);
            final byte[] name = Forger.bytes(relative.toString());
            if (!Files.isDirectory(path, NOFOLLOW)
                    && excludes.excludes(name, true)
                    && !excludes.excludes(name, false)) {
                cleared(expected.resolve(relative));
                cleared(link.target.resolve(relative));
            }
        }
        final Process rsync =
                new ProcessBuilder(command).redirectErrorStream(true).start();
        final List<String> output = new String(rsync.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        final String context = label + ": " + features + " " + command + " " + output;

        final SendOptions options = new SendOptions(
                new SourceOptions(excludes, false, false), features, new OmittedEntries(), (_, _) -> {});
        try (SendAgent sender = link.sender(source, options)) {
            sender.onWarning(_ -> {});
            sender.deleteOptions(new DeleteOptions(DeleteOptions.Guard.SOURCE, DeleteOptions.NO_LIMIT, deletesBefore));
            assertNull(link.finish(sender).failure(), context);
        }
        assertEquals(rsync.waitFor() == 0, options.omitted().isComplete(), context);
        assertIterableEquals(describe(expected, output), describe(link.target, output), context);
    }

    /** Returns a line for each entry. A copied file names the first of its copied hard links; only rsync rewrites an equal file. */
    private static List<String> describe(final Path top, final List<String> copied) throws IOException {
        final List<String> lines = new ArrayList<>();
        final Map<Object, String> firstNames = new HashMap<>();
        for (final Path path : entries(top)) {
            final String name = top.relativize(path).toString();
            final Map<String, Object> state = Files.readAttributes(path, "unix:mode,uid,gid,ino", NOFOLLOW);
            final long time =
                    Math.min(Files.getLastModifiedTime(path, NOFOLLOW).to(TimeUnit.SECONDS), TIME_LIMIT_SECONDS);
            final String contents = Files.isRegularFile(path, NOFOLLOW)
                    ? Arrays.hashCode(Files.readAllBytes(path)) + " "
                            + firstNames.computeIfAbsent(copied.contains(name) ? state.get("ino") : name, _ -> name)
                    : Files.isSymbolicLink(path) ? Files.readSymbolicLink(path).toString() : "";
            lines.add("/%s %o %s:%s %d %s"
                    .formatted(name, (int) state.get("mode"), state.get("uid"), state.get("gid"), time, contents));
        }
        return lines;
    }
}
