package io.venation.journal;

import io.venation.journal.internal.SavedTail;
import io.venation.store.PowerLoss;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Before each force of a first rewind, copies the files that a kill and a loss of power would leave. */
final class RewindCrashes extends StoreFiles {
    private final Path directory;
    private final long seed;
    private final SplittableRandom random;
    private final PowerLoss journal;
    /** Leads to the tail, whose name changes. */
    private final Path tailLink;

    private final PowerLoss tail;
    private final List<Path> directories = new ArrayList<>();
    /** The tail at the last force of the directory, or null. */
    private Path forcedTail;

    RewindCrashes(final Path directory, final long seed) throws IOException {
        this.directory = directory;
        this.seed = seed;
        random = new SplittableRandom(seed);
        journal = new PowerLoss(directory);
        tailLink = Files.createDirectory(directory.resolveSibling("link"));
        tail = new PowerLoss(tailLink);
    }

    List<Path> directories() {
        return List.copyOf(directories);
    }

    @Override
    public void force(final Path path, final FileChannel channel) throws IOException {
        crash();
        (path.getParent().equals(directory) ? journal : tail).force(path, channel);
    }

    @Override
    public void forceDirectory(final Path path) throws IOException {
        if (Files.isSameFile(path, directory)) {
            crash();
            journal.forceDirectory(path);
            forcedTail = findTail();
        } else if (path.startsWith(directory)) {
            crash();
            tail.forceDirectory(path);
        }
    }

    private Path findTail() {
        return Stream.of(SavedTail.pendingPath(directory, 1), SavedTail.path(directory, 1))
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
    }

    private void crash() throws IOException {
        final Path killed = next();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (final Path path : paths.toList()) {
                Files.copy(path, killed.resolve(directory.relativize(path)));
            }
        }
        losePower();
    }

    /** Returns a directory with the files that a loss of power would leave now. */
    Path losePower() throws IOException {
        final Path left = next();
        journal.leave(left, random);
        final Path present = findTail();
        if (present != null) {
            Files.delete(tailLink);
            Files.createSymbolicLink(tailLink, present);
            final Path named = random.nextBoolean() ? present : forcedTail;
            if (named != null) {
                tail.leave(left.resolve(named.getFileName()), random);
            }
        }
        return left;
    }

    private Path next() {
        directories.add(directory.resolveSibling("seed=" + seed + " crash=" + directories.size()));
        return directories.getLast();
    }
}
