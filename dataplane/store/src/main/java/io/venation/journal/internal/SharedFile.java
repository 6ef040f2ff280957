package io.venation.journal.internal;

import io.venation.internal.SystemLock;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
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

    /** Exists from before the lock file until the first position is durable, and while the directory is being deleted. */
    private static final String ABSENT_NAME = "shared.absent";

    private static final int PAGE_LENGTH = ConsumerFile.PAGE_LENGTH;

    /** A long note continues so far after the start of its page. */
    private static final int REST_OFFSET = 2 * PAGE_LENGTH;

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
        return Files.exists(own.resolve(NAME))
                || (Files.exists(own.resolve(LOCK_NAME)) && !Files.exists(own.resolve(ABSENT_NAME)));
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
        final byte[] bytes = new byte[4 * PAGE_LENGTH];
        try (FileChannel file = StoreFiles.openExisting(own.resolve(NAME), false)) {
            StoreFiles.read(file, ByteBuffer.wrap(bytes), 0);
        } catch (final NoSuchFileException _) {
            return null;
        }
        final Page even = decode(bytes, 0);
        final Page odd = decode(bytes, PAGE_LENGTH);
        return even == null || (odd != null && odd.number > even.number) ? odd : even;
    }

    private Page decode(final byte[] file, final int offset) {
        final byte[] bytes = Arrays.copyOfRange(file, offset, offset + 2 * PAGE_LENGTH);
        System.arraycopy(file, offset + REST_OFFSET, bytes, PAGE_LENGTH, PAGE_LENGTH);
        final DataInputStream in = Fields.decoder(bytes);
        try {
            if (in.readInt() != MAGIC
                    || in.readInt() != checksum(bytes)
                    || !Fields.readId(in).equals(control.header().streamId())) {
                return null;
            }
            return new Page(in.readLong(), in.readLong(), SharedPosition.read(in, in.readLong()));
        } catch (final IOException _) { // its second part is torn
            return null;
        }
    }

    /** Returns one page, or two for a long note. */
    private byte[] encode(final long number, final long siteId, final SharedPosition position) {
        final byte[] fields = Fields.encode(out -> {
            out.writeInt(MAGIC);
            out.writeInt(0);
            Fields.writeId(out, control.header().streamId());
            out.writeLong(number);
            out.writeLong(siteId);
            out.writeLong(position.generation());
            position.write(out);
        });
        final byte[] bytes = Arrays.copyOf(fields, Math.ceilDiv(fields.length, PAGE_LENGTH) * PAGE_LENGTH);
        ByteBuffer.wrap(bytes).putInt(CHECKSUM_OFFSET, checksum(bytes));
        return bytes;
    }

    private static int checksum(final byte[] page) {
        final CRC32C checksum = new CRC32C();
        checksum.update(page, FIELDS_OFFSET, PAGE_LENGTH - FIELDS_OFFSET);
        return (int) checksum.getValue();
    }

    /**
     * Changes the position durably, and tells the link. After an error of the disk, the former position counts.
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
            new Room(directory, control).require(name, waits);
        }
        synchronized (monitor()) {
            if (!exists()) {
                createDirectory(own.getParent());
                createDirectory(own);
                markAbsent();
            }
            try (FileChannel file = openLock();
                    SystemLock lock = waits ? SystemLock.take(file) : SystemLock.tryTake(file, false)) {
                return lock == null ? null : change(offered, ids, rule);
            }
        }
    }

    /** Creates no parent, because the operator can have deleted the stream. */
    private static void createDirectory(final Path path) throws IOException {
        try {
            Files.createDirectory(path);
        } catch (final FileAlreadyExistsException _) {
            // it belongs to an earlier attempt, or to another consumer
        }
    }

    private Object monitor() {
        return MONITORS[Math.floorMod(Objects.hash(control.header().streamId(), name), MONITORS.length)];
    }

    private FileChannel openLock() throws IOException {
        return StoreFiles.open(own.resolve(LOCK_NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    private void markAbsent() throws IOException {
        StoreFiles.open(own.resolve(ABSENT_NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                .close();
    }

    /** Deletes the position at this site only, if it passes a test. Returns whether it has. */
    boolean forget(final Predicate<SharedPosition> isDispensable) throws IOException {
        synchronized (monitor()) {
            try (FileChannel file = openLock();
                    SystemLock lock = SystemLock.tryTake(file, false)) {
                final SharedPosition position = lock == null ? null : read();
                if (position == null || !isDispensable.test(position)) {
                    return false;
                }
                markAbsent();
                for (final String part : List.of(NAME, LOCK_NAME, ABSENT_NAME)) {
                    Files.deleteIfExists(own.resolve(part));
                }
                Files.delete(own);
            } catch (final DirectoryNotEmptyException _) {
                // a consumer of this site has used it
            }
            return true;
        }
    }

    /** Makes the position durable, even if a killed process has written it. */
    public void force() throws IOException {
        try (FileChannel file = StoreFiles.openExisting(own.resolve(NAME), true)) {
            StoreFiles.PLAIN.force(own.resolve(NAME), file);
        }
        finishCreation();
    }

    /** A process can have been killed after it has given the file its name, and before that name was durable. */
    private void finishCreation() throws IOException {
        if (Files.exists(own.resolve(ABSENT_NAME))) {
            StoreFiles.PLAIN.forceDirectory(own);
            Files.deleteIfExists(own.resolve(ABSENT_NAME));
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
                finishCreation();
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
        final byte[] even = encode(0, siteId, position);
        final byte[] odd = encode(1, siteId, position);
        final ByteBuffer bytes = ByteBuffer.allocate(2 * even.length);
        for (int offset = 0; offset < even.length; offset += PAGE_LENGTH) {
            bytes.put(even, offset, PAGE_LENGTH).put(odd, offset, PAGE_LENGTH);
        }
        StoreFiles.PLAIN.forceDirectory(directory);
        StoreFiles.PLAIN.forceDirectory(own.getParent());
        try {
            StoreFiles.PLAIN.replace(own.resolve(NAME), bytes.flip());
        } catch (final IOException e) {
            Files.deleteIfExists(own.resolve(NAME));
            throw e;
        }
        Files.deleteIfExists(own.resolve(ABSENT_NAME));
    }

    private void writePage(final long number, final long siteId, final SharedPosition position) throws IOException {
        final Path path = own.resolve(NAME);
        final byte[] bytes = encode(number, siteId, position);
        final long offset = (number & 1) * PAGE_LENGTH;
        try (FileChannel file = StoreFiles.openExisting(path, true)) {
            StoreFiles.write(
                    file, ByteBuffer.wrap(bytes, PAGE_LENGTH, bytes.length - PAGE_LENGTH), offset + REST_OFFSET);
            StoreFiles.write(file, ByteBuffer.wrap(bytes, 0, PAGE_LENGTH), offset);
            try {
                StoreFiles.PLAIN.force(path, file);
            } catch (final IOException e) { // the page would stay readable, and no later force would include it
                StoreFiles.write(file, ByteBuffer.allocate(Integer.BYTES), offset);
                throw e;
            }
        }
    }

    /** Limits the shared positions of a journal. A removed one stays until its room is needed, so that no other site brings it back. */
    public record Room(Path directory, JournalView control) {
        /** Most shared consumers that are not removed. */
        public static final int CONSUMER_LIMIT = 256;

        /** Most files, with the removed consumers and those that other sites have added meanwhile. */
        public static final int FILE_LIMIT = 2 * CONSUMER_LIMIT;

        private List<String> names(final boolean isReserved) throws IOException {
            return Consumers.names(directory, isReserved ? Consumers::isReserved : Consumers::isName).stream()
                    .filter(name -> file(name).exists())
                    .toList();
        }

        private SharedFile file(final String name) {
            return new SharedFile(directory, control, name);
        }

        /** Returns whether this site refuses a further shared consumer. */
        public boolean isFull() throws IOException {
            final List<String> names = names(false);
            int count = 0;
            for (int i = 0; i < names.size() && names.size() >= CONSUMER_LIMIT; i++) {
                final SharedPosition position = file(names.get(i)).read();
                count += position == null || !position.isRemoved() ? 1 : 0;
            }
            return count >= CONSUMER_LIMIT;
        }

        /** Makes room for a new file, or throws. Its position is from this site if {@code isOwn} is true. */
        void require(final String name, final boolean isOwn) throws IOException {
            final boolean isReserved = Consumers.isReserved(name);
            if ((isOwn && !isReserved && isFull())
                    || (names(isReserved).size() >= FILE_LIMIT
                            && (isReserved || !forgetOldest((_, position) -> position.isRemoved())))) {
                throw new StoreException(
                        directory,
                        "has " + CONSUMER_LIMIT + " shared consumers, so " + name
                                + " cannot be shared. Remove one: venation link consumer " + directory
                                + " NAME --remove");
            }
        }

        /** If the files are at their limit, deletes the oldest one that passes a test. Returns whether it has. */
        public boolean forgetOldest(final BiPredicate<String, SharedPosition> isDispensable) throws IOException {
            final List<String> names = names(false);
            if (names.size() < FILE_LIMIT) {
                return false;
            }
            final Map<String, FileTime> times = new HashMap<>();
            for (final String name : names) {
                final Path path = Consumers.directoryOf(directory, name).resolve(SharedFile.NAME);
                times.put(name, Files.exists(path) ? Files.getLastModifiedTime(path) : FileTime.fromMillis(0));
            }
            for (final String name :
                    names.stream().sorted(Comparator.comparing(times::get)).toList()) {
                if (file(name).forget(position -> isDispensable.test(name, position))) {
                    return true;
                }
            }
            return false;
        }
    }
}
