package io.venation.cli.internal.trial;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.IoUtil;

/** Damages the files in a directory. Logs and stores consist mostly of unused zeroes, so each fault hits other bytes. One thread. */
final class FaultyDisk {
    private static final int BLOCK_LENGTH = 4_096;
    private static final int BLOCKS_PER_READ = 64;
    private static final byte[] ZEROES = new byte[BLOCK_LENGTH];

    private final Path directory;
    private final Path copies;
    private final Predicate<Path> isSpared;
    private final Set<Path> damaged = new HashSet<>();

    /** Takes the directory, another one for older copies of its files, and a test for the files that must stay intact. */
    FaultyDisk(final Path directory, final Path copies, final Predicate<Path> isSpared) {
        this.directory = directory;
        this.copies = copies;
        this.isSpared = isSpared;
    }

    /** Returns the files that are not empty. A running node can delete them at any time. */
    List<Path> files() {
        return filesIn(directory.toFile()).filter(isSpared.negate()).sorted().toList();
    }

    private static Stream<Path> filesIn(final File entry) {
        final File[] children = entry.listFiles();
        if (children != null) {
            return Arrays.stream(children).flatMap(FaultyDisk::filesIn);
        }
        return entry.length() > 0 ? Stream.of(entry.toPath()) : Stream.empty();
    }

    /** Returns all files that have had a fault. */
    Set<Path> damaged() {
        return Set.copyOf(damaged);
    }

    /** Copies the files. Half of the earlier copies stay, so that their ages differ. */
    void backUp(final Random random) throws IOException {
        for (final Path file : files()) {
            if (Files.notExists(copyOf(file)) || random.nextBoolean()) {
                try {
                    copy(file, copyOf(file));
                } catch (final NoSuchFileException e) {
                    Files.deleteIfExists(copyOf(file)); // the node has just deleted the file
                }
            }
        }
    }

    /** Replaces a file with its copy. */
    void restore(final Path file) throws IOException {
        copy(copyOf(file), file);
    }

    void deleteCopies() {
        IoUtil.delete(copies.toFile(), true);
    }

    private Path copyOf(final Path file) {
        return copies.resolve(directory.relativize(file));
    }

    /** Damages a file that no process writes. Returns a description, or null if this fault would change nothing. */
    String damage(final Path file, final DiskFault fault, final Random random) throws IOException {
        final String effect = switch (fault) {
            case DELETE -> Files.deleteIfExists(file) ? "is deleted" : null;
            case OLDER -> revert(file);
            case FLIP, ZERO, TRUNCATE -> change(file, fault, random);
        };
        if (effect == null) {
            return null;
        }
        damaged.add(file);
        return directory.relativize(file) + " " + effect;
    }

    private String revert(final Path file) throws IOException {
        if (Files.notExists(copyOf(file)) || Files.mismatch(file, copyOf(file)) < 0) {
            return null;
        }
        restore(file);
        return "is an older copy";
    }

    private static String change(final Path file, final DiskFault fault, final Random random) throws IOException {
        final List<Long> used = usedBlocks(file);
        if (used.isEmpty()) {
            return null;
        }
        final long position = used.get(random.nextInt(used.size()));
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            final byte[] block = new byte[(int) Math.min(BLOCK_LENGTH, open.length() - position)];
            open.seek(position);
            open.readFully(block);
            if (fault == DiskFault.ZERO) {
                open.seek(position);
                open.write(ZEROES, 0, block.length);
                return "has " + block.length + " zeroes at byte " + position;
            }
            final int[] offsets =
                    IntStream.range(0, block.length).filter(i -> block[i] != 0).toArray();
            final int offset = offsets[random.nextInt(offsets.length)];
            if (fault == DiskFault.TRUNCATE) {
                open.setLength(position + offset);
                return "is truncated to " + (position + offset) + " bytes";
            }
            open.seek(position + offset);
            open.write(block[offset] ^ (1 << random.nextInt(Byte.SIZE)));
            return "has a flipped bit in byte " + (position + offset);
        }
    }

    /** Returns the positions of the blocks that contain more than zeroes. */
    private static List<Long> usedBlocks(final Path file) throws IOException {
        final List<Long> used = new ArrayList<>();
        final byte[] bytes = new byte[BLOCKS_PER_READ * BLOCK_LENGTH];
        try (InputStream input = Files.newInputStream(file)) {
            int count = bytes.length;
            for (long position = 0; count == bytes.length; position += count) {
                count = input.readNBytes(bytes, 0, bytes.length);
                for (int offset = 0; offset < count; offset += BLOCK_LENGTH) {
                    final int length = Math.min(BLOCK_LENGTH, count - offset);
                    if (!Arrays.equals(bytes, offset, offset + length, ZEROES, 0, length)) {
                        used.add(position + offset);
                    }
                }
            }
        }
        return used;
    }

    /** Makes a sparse copy. It is private, because the file can be a key. */
    private static void copy(final Path from, final Path to) throws IOException {
        Files.createDirectories(to.getParent());
        try (FileChannel source = FileChannel.open(from, StandardOpenOption.READ);
                RandomAccessFile target = new RandomAccessFile(to.toFile(), "rw")) {
            Files.setPosixFilePermissions(to, PosixFilePermissions.fromString("rw-------"));
            target.setLength(0);
            target.setLength(source.size());
            final byte[] block = new byte[BLOCK_LENGTH];
            for (final long position : usedBlocks(from)) {
                target.seek(position);
                target.write(block, 0, Math.max(0, source.read(ByteBuffer.wrap(block), position)));
            }
        }
    }
}
