package io.venation.file.internal.target;

import io.venation.file.internal.PathBytes;
import io.venation.file.internal.RawPath;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Implements {@code TemporaryFiles}, which documents the layout, the threads and the methods that both have. */
public final class TemporaryRecord implements AutoCloseable {
    /** Until a file or directory is complete, only its owner can read it. */
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private static final String RECORD = "record";
    private static final Pattern RECORD_NAME = Pattern.compile("(\\.venation-[0-9a-f]{16}-)" + RECORD);
    /**
     * Prefixes in use by this process. Its locks do not protect its records from itself: when a process closes any
     * channel of a file, it loses its locks on that file.
     */
    private static final Set<String> IN_USE = ConcurrentHashMap.newKeySet();

    private final String prefix;
    private final Path record;
    private final FileChannel channel;
    private final DirectoryHandle root;
    /** Has the bytes of the owner: the record, or a file without a name. Null before {@link #out}. */
    private FileChannel notes;

    private DataOutputStream out;
    private long start;
    private long count;

    public TemporaryRecord(final DirectoryHandle root, final byte[] scope) throws IOException {
        this.root = root;
        prefix = PathBytes.PREFIX + HexFormat.of().toHexDigits(new SecureRandom().nextLong()) + "-";
        record = root.place(Path.of(prefix + RECORD));
        IN_USE.add(prefix);
        try {
            channel = createRecord(record);
        } catch (final IOException | RuntimeException e) {
            IN_USE.remove(prefix);
            throw e;
        }
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
        out.writeInt(scope == null ? -1 : scope.length);
        out.write(scope == null ? new byte[0] : scope);
        start = out.size();
        try {
            out.flush();
        } catch (final IOException _) {
            // The disk is full, but a deletion can make room. The buffer keeps the bytes, and an empty record is valid.
        }
    }

    private static FileChannel createRecord(final Path record) throws IOException {
        while (true) {
            final FileChannel channel = FileChannel.open(
                    record,
                    Set.of(
                            StandardOpenOption.CREATE,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            LinkOption.NOFOLLOW_LINKS),
                    OWNER_ONLY);
            try {
                channel.lock();
            } catch (final IOException e) {
                return channel; // this file system has no locks, so no other process can lock and remove this record
            }
            if (Files.exists(record, LinkOption.NOFOLLOW_LINKS)) {
                return channel;
            }
            channel.close(); // another process removed the record as abandoned before it was locked
        }
    }

    public Path next() {
        return Path.of(prefix + count++ + ".part");
    }

    String recordName() {
        return prefix + RECORD;
    }

    public static FileChannel create(final Path place) throws IOException {
        return FileChannel.open(place, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OWNER_ONLY);
    }

    /** Returns whether the file system accepts a mode and a time for a file of this user. */
    public boolean acceptsAttributes() {
        final TargetEntry entry = new TargetEntry(root, record.getFileName());
        try {
            entry.setMode(0700);
            entry.setMode(0600);
            entry.setTime(FileTime.from(Instant.now()));
            return true;
        } catch (final IOException _) {
            return false;
        }
    }

    /** Returns a stream for the bytes of the owner. On FUSE and network file systems, a removed record can be unreadable. */
    DataOutputStream out() {
        if (notes == null) {
            notes = channel;
            if (!Volumes.isLocal(root)) {
                try {
                    notes = FileChannel.open(
                            Files.createTempFile("venation-", null),
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.DELETE_ON_CLOSE);
                    out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(notes)));
                    start = 0;
                } catch (final IOException _) {
                    // most such file systems can read the record
                }
            }
        }
        return out;
    }

    /**
     * Returns the bytes that were written to {@link #out}.
     *
     * @return the bytes from the first one. Do not close the stream.
     * @throws IOException if the record cannot be read.
     */
    DataInputStream in() throws IOException {
        out().flush();
        notes.position(start);
        return new DataInputStream(new BufferedInputStream(Channels.newInputStream(notes)));
    }

    /** Removes the record's name when no temporary file is left. {@link #in} works until {@link #close}. */
    void removeRecord() throws IOException {
        if (IN_USE.remove(prefix)) {
            if (!channel.equals(notes) && !Volumes.isLocal(root)) {
                channel.close(); // NFS and FUSE would keep an open file under a hidden name
            }
            Files.deleteIfExists(record);
        }
    }

    @Override
    public void close() throws IOException {
        try (channel;
                FileChannel _ = notes) {
            removeRecord();
        }
    }

    public static void removeAbandoned(final Path directory) {
        try (DirectoryHandle root = DirectoryHandle.at(directory)) {
            root.forEachName(name -> {
                final Matcher matcher = RECORD_NAME.matcher(name.toString());
                if (matcher.matches() && !IN_USE.contains(matcher.group(1))) {
                    removeAbandoned(root, root.place(name), matcher.group(1));
                }
            });
        } catch (final IOException e) {
            // the directory does not exist or is not readable
        }
    }

    private static void removeAbandoned(final DirectoryHandle root, final Path record, final String prefix) {
        try (FileChannel channel = FileChannel.open(
                record, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (channel.tryLock() == null) {
                return; // its process is running
            }
            final DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
            // a record is empty if its bytes were lost with the power; the files can then be anywhere
            final int length = channel.size() < Integer.BYTES ? 0 : in.readInt();
            if (length < 0) {
                remove(root, prefix, false);
            } else {
                final byte[] path = in.readNBytes(Math.min(length, RawPath.LENGTH_LIMIT + 1));
                if (path.length > 0 && RawPath.defect(path) != null) {
                    return; // another user has written it
                }
                try (DirectoryHandle scope = root.below(RawPath.relative(path))) {
                    remove(scope, prefix, true);
                }
            }
            Files.deleteIfExists(record);
        } catch (final IOException e) {
            // another owner, or a change in the meantime: the next call tries again
        }
    }

    private static void remove(final DirectoryHandle directory, final String prefix, final boolean isDeep)
            throws IOException {
        directory.forEachName(name -> {
            final Path place = directory.place(name);
            final String text = name.toString();
            if (text.startsWith(prefix)) {
                if (!text.endsWith(RECORD)) {
                    Files.deleteIfExists(place);
                }
            } else if (isDeep && Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
                try (DirectoryHandle inner = directory.directory(name)) {
                    remove(inner, prefix, true);
                } catch (final AccessDeniedException e) {
                    // the writer had no permission either
                }
            }
        });
    }
}
