package io.venation.journal.internal;

import io.venation.internal.SystemLock;
import io.venation.store.StoreException;
import io.venation.store.StoreFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Stores the position of a shared consumer. The file has two pages, which are overwritten in turns, as in a {@link ConsumerFile}. The
 * consumer and the processes of the link change it under a lock. Readers need none. Any thread.
 */
public final class SharedFile {
    public static final String NAME = "shared";
    public static final String LOCK_NAME = "shared.lock";

    /** Most shared consumers of a journal, including the removed ones. */
    public static final int CONSUMER_LIMIT = 256;

    private static final int PAGE_LENGTH = ConsumerFile.PAGE_LENGTH;
    private static final int MAGIC = ('V' << 24) | ('C' << 16) | ('S' << 8) | 1;
    private static final int CHECKSUM_OFFSET = 4;
    private static final int FIELDS_OFFSET = 8;

    /** The system's lock excludes other processes, but not other threads. */
    private static final Object[] MONITORS =
            Stream.generate(Object::new).limit(64).toArray();

    /** Decides what to store. */
    @FunctionalInterface
    public interface Rule {
        /** Gets both positions in the present epoch. The stored one is null if the file is missing or damaged. */
        SharedPosition apply(SharedPosition stored, SharedPosition offered, long siteId);
    }

    /** The id of the site is drawn with the file. So a site that has lost the file does not use its versions again. */
    private record Page(long number, long siteId, SharedPosition position) {}

    private final Path directory;
    private final JournalView control;
    private final String name;
    private final Path own;

    public SharedFile(final Path directory, final JournalView control, final String name) {
        this.directory = directory;
        this.control = control;
        this.name = name;
        own = Consumers.directoryOf(directory, name);
    }

    /** Returns whether this site has had a position. If only the lock file is left, the position counts as damaged. */
    public boolean exists() {
        return Files.exists(own.resolve(NAME)) || Files.exists(own.resolve(LOCK_NAME));
    }

    /** Returns the position in the present epoch, or null if the file is missing, damaged or from another stream. */
    public SharedPosition read() throws IOException {
        final Page page = readPage();
        final long generation = control.generation();
        return page == null ? null : page.position.lower(generation, stateFor(page.position));
    }

    /** Another process can have seen a new epoch before this one. */
    private SiteState stateFor(final SharedPosition... positions) throws IOException {
        final SiteState state = control.state();
        return Stream.of(positions)
                        .allMatch(position ->
                                position.epochId().equals(state.epoch().id()))
                ? state
                : control.reloadState();
    }

    private Page readPage() throws IOException {
        final byte[] bytes = new byte[2 * PAGE_LENGTH];
        try (FileChannel file = StoreFiles.openExisting(own.resolve(NAME), false)) {
            StoreFiles.read(file, ByteBuffer.wrap(bytes), 0);
        } catch (final NoSuchFileException _) {
            return null;
        }
        final Page even = decode(Arrays.copyOf(bytes, PAGE_LENGTH));
        final Page odd = decode(Arrays.copyOfRange(bytes, PAGE_LENGTH, bytes.length));
        return even == null || (odd != null && odd.number > even.number) ? odd : even;
    }

    private Page decode(final byte[] bytes) throws IOException {
        final DataInputStream in = Fields.decoder(bytes);
        if (in.readInt() != MAGIC
                || in.readInt() != checksum(bytes)
                || !Fields.readId(in).equals(control.header().streamId())) {
            return null;
        }
        return new Page(in.readLong(), in.readLong(), SharedPosition.read(in, in.readLong()));
    }

    private byte[] encode(final long number, final long siteId, final SharedPosition position) {
        final byte[] bytes = Arrays.copyOf(
                Fields.encode(out -> {
                    out.writeInt(MAGIC);
                    out.writeInt(0);
                    Fields.writeId(out, control.header().streamId());
                    out.writeLong(number);
                    out.writeLong(siteId);
                    out.writeLong(position.generation());
                    position.write(out);
                }),
                PAGE_LENGTH);
        ByteBuffer.wrap(bytes).putInt(CHECKSUM_OFFSET, checksum(bytes));
        return bytes;
    }

    private static int checksum(final byte[] page) {
        final CRC32C checksum = new CRC32C();
        checksum.update(page, FIELDS_OFFSET, PAGE_LENGTH - FIELDS_OFFSET);
        return (int) checksum.getValue();
    }

    /**
     * Changes the position durably, and tells the link.
     *
     * @param waits whether to wait for another process that changes it.
     * @param ids   returns a random id, if the file is new.
     * @return the stored position, or null if the method would have to wait.
     */
    public SharedPosition update(
            final SharedPosition offered, final boolean waits, final Supplier<UUID> ids, final Rule rule)
            throws IOException {
        control.requireInPlace();
        if (!control.isWritable()) {
            throw new StoreException(
                    directory,
                    "this user cannot write its control file, which the shared consumer " + name
                            + " needs. Run the consumer as the owner of the journal");
        }
        if (!exists()) {
            requireRoom();
            Files.createDirectories(own);
        }
        synchronized (MONITORS[Math.floorMod(Objects.hash(control.header().streamId(), name), MONITORS.length)]) {
            try (FileChannel file = StoreFiles.open(
                            own.resolve(LOCK_NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    SystemLock lock = waits ? SystemLock.take(file) : SystemLock.tryTake(file, false)) {
                return lock == null ? null : change(offered, ids, rule);
            }
        }
    }

    private void requireRoom() throws IOException {
        final long count = Consumers.names(directory).stream()
                .filter(other -> new SharedFile(directory, control, other).exists())
                .count();
        if (count >= CONSUMER_LIMIT) {
            throw new StoreException(
                    directory,
                    "has " + CONSUMER_LIMIT + " shared consumers, including removed ones, so " + name
                            + " cannot be shared. Use the name of a removed one");
        }
    }

    private SharedPosition change(final SharedPosition offered, final Supplier<UUID> ids, final Rule rule)
            throws IOException {
        final Page page = readPage();
        final long generation = control.generation();
        final SiteState state = page == null ? stateFor(offered) : stateFor(offered, page.position);
        final SharedPosition stored = page == null ? null : page.position.lower(generation, state);
        final long siteId = page == null ? ids.get().getLeastSignificantBits() : page.siteId;
        final SharedPosition next = rule.apply(stored, offered.lower(generation, state), siteId ^ lockTag());
        if (next.equals(stored)) {
            return next;
        }
        try {
            if (stored == null) {
                create(siteId, next);
            } else {
                writePage(page.number + 1, siteId, next);
                if (next.next() < stored.next() || next.isRemoved() != stored.isRemoved()) {
                    writePage(page.number + 2, siteId, next); // damage must not bring back a later position
                }
            }
        } finally {
            control.add(Gauge.CONSUMER_CHANGES, 1);
        }
        return next;
    }

    /** A copied directory has the same stored id, but its commits must not pass for those of this site. */
    private long lockTag() throws IOException {
        final BasicFileAttributes lock = Files.readAttributes(own.resolve(LOCK_NAME), BasicFileAttributes.class);
        return ((long) Objects.hashCode(lock.fileKey()) << Integer.SIZE)
                ^ lock.creationTime().to(TimeUnit.NANOSECONDS);
    }

    private void create(final long siteId, final SharedPosition position) throws IOException {
        StoreFiles.PLAIN.forceDirectory(directory);
        StoreFiles.PLAIN.forceDirectory(own.getParent());
        StoreFiles.PLAIN.replace(
                own.resolve(NAME),
                ByteBuffer.allocate(2 * PAGE_LENGTH)
                        .put(encode(0, siteId, position))
                        .put(encode(1, siteId, position))
                        .flip());
    }

    private void writePage(final long number, final long siteId, final SharedPosition position) throws IOException {
        final Path path = own.resolve(NAME);
        try (FileChannel file = StoreFiles.openExisting(path, true)) {
            StoreFiles.write(file, ByteBuffer.wrap(encode(number, siteId, position)), (number & 1) * PAGE_LENGTH);
            StoreFiles.PLAIN.force(path, file);
        }
    }
}
