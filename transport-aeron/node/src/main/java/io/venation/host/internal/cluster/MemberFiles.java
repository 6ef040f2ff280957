package io.venation.host.internal.cluster;

import io.venation.host.internal.runtime.NodeFiles;
import io.venation.internal.PrivateFiles;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.MemberRecord;
import io.venation.ledger.internal.MemberRecord.LogMark;
import io.venation.receipt.Digest;
import io.venation.store.internal.StoreFiles;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;

/** Keeps the two copies of a {@link MemberRecord}, and checks the logs against it at the start. Thread-safe. */
public final class MemberFiles implements AutoCloseable {
    /** An empty file beside the logs. It distinguishes a lost record from the directory of a version that kept none. */
    static final String MARKER = "has-signed-record";

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final NodeFiles directory;
    private final List<Path> copies;
    private final ErrorHandler errors;
    private final AtomicReference<MemberRecord> record = new AtomicReference<>();
    /** By log that was set aside at the start: the file and its problem. */
    private final Map<File, String> damage = new HashMap<>();

    private final ExecutorService disk = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("ledger-signed").factory());

    /** The lock of this object protects this field. */
    private long durableSequence;

    /**
     * Reads the record, repairs its copies, and sets damaged logs aside. The archive must not run yet.
     *
     * @param ledger id of the ledger.
     * @param errors receives reports of repairs and of failed writes.
     */
    public MemberFiles(final NodeFiles directory, final Digest ledger, final ErrorHandler errors) throws IOException {
        this.directory = directory;
        this.errors = errors;
        copies = directory.signedCopies();
        final Path marker = directory.ledger().resolve(MARKER);
        final boolean isExpected = Files.exists(marker);
        final List<byte[]> contents = new ArrayList<>();
        for (final Path copy : copies) {
            contents.add(read(copy));
        }
        final Optional<MemberRecord> found = newest(ledger, contents);
        record.set(found.isPresent() ? found.get() : seed(ledger));
        if (found.isEmpty() && (isExpected || contents.stream().anyMatch(bytes -> bytes.length > 0))) {
            // The member may have signed anything. So it waits until a majority without it has certified the end of the
            // epoch.
            for (final File log : EpochMember.logs(directory.ledger())) {
                damage.put(log, copies.getFirst() + " and " + copies.getLast() + ": are damaged or missing");
                LogCheck.setAside(log);
            }
        }
        for (int i = 0; i < copies.size(); i++) {
            if (!Arrays.equals(contents.get(i), record().toBytes())) {
                write(copies.get(i), record().toBytes());
                if (isExpected && found.isPresent() && !MemberRecord.isWhole(contents.get(i))) {
                    errors.onError(new IOException(
                            copies.get(i) + ": was damaged or missing, and is restored from its copy. Check the disk"));
                }
            }
        }
        durableSequence = record().sequence();
        if (!isExpected) {
            PrivateFiles.createDirectories(directory.ledger());
            StoreFiles.PLAIN.replace(marker, ByteBuffer.allocate(0));
        }
        damage.putAll(LogCheck.run(directory.ledger(), record()));
    }

    private static byte[] read(final Path copy) throws IOException {
        try {
            return Files.readAllBytes(copy);
        } catch (final AccessDeniedException e) {
            throw e;
        } catch (final IOException _) { // it is missing, or its sector is unreadable
            return new byte[0];
        }
    }

    private Optional<MemberRecord> newest(final Digest ledger, final List<byte[]> contents) throws IOException {
        try {
            return MemberRecord.newest(ledger, contents);
        } catch (final IllegalArgumentException e) {
            throw new IOException(copies.getFirst() + ": " + e.getMessage() + ". Use a newer version of Venation", e);
        }
    }

    /** Makes a record with the last epoch that any other file names. */
    private MemberRecord seed(final Digest ledger) throws IOException {
        final List<MemberRecord> known = new ArrayList<>();
        final Epoch joined = directory.joinedEpoch();
        if (joined != null) {
            known.add(MemberRecord.first(ledger, joined.number(), joined.attempt()));
        }
        for (final File log : EpochMember.logs(directory.ledger())) {
            if (log.isDirectory()) {
                known.add(MemberRecord.first(ledger, EpochMember.epochNumber(log), EpochMember.attempt(log)));
            }
        }
        return known.stream()
                .max(Comparator.<MemberRecord>comparingLong(
                                each -> each.joined().number())
                        .thenComparingLong(each -> each.joined().attempt()))
                .orElse(MemberRecord.first(ledger, 0, 0));
    }

    /** Returns the record with all changes, also with those that are not durable yet. */
    MemberRecord record() {
        return record.get();
    }

    /**
     * Returns whether {@code keys/epoch} names an epoch. It can be newer than the record, if a version without a record has run in between.
     * It has no checksum, so only an exact match counts.
     */
    boolean isNamedAsJoined(final Epoch epoch) {
        return epoch.equals(namedEpoch(directory));
    }

    /** Returns the epoch in {@code keys/epoch}; null if the file is missing or unreadable. The next epoch replaces it. */
    public static Epoch namedEpoch(final NodeFiles directory) {
        try {
            return directory.joinedEpoch();
        } catch (final IOException _) {
            return null;
        }
    }

    /** Returns why a log was set aside at the start: a file and its problem. */
    Optional<String> damage(final File log) {
        return Optional.ofNullable(damage.get(log));
    }

    /** Records that this node is a member of an epoch, before it becomes one. Waits for the disk. */
    void join(final Epoch epoch, final EpochHistory history) throws IOException {
        directory.joinedEpoch(epoch);
        record.updateAndGet(before -> before.withJoined(epoch, history));
        flush();
    }

    /**
     * Records a state before the member signs it. If the disk fails, tries again every second, and reports it once.
     *
     * @param onDurable runs on another thread when both copies contain the state, or a later one.
     */
    void sign(final Epoch epoch, final LedgerState state, final LogMark mark, final Runnable onDurable) {
        final long sequence = record.updateAndGet(before -> before.withSigned(epoch, state, mark))
                .sequence();
        disk.execute(() -> {
            for (int attempt = 0; !Thread.currentThread().isInterrupted(); attempt++) {
                try {
                    if (!isDurable(sequence)) {
                        flush();
                    }
                    onDurable.run();
                    return;
                } catch (final IOException e) {
                    if (attempt == 0 && !disk.isShutdown()) {
                        errors.onError(e);
                    }
                    LockSupport.parkNanos(RETRY_NS);
                }
            }
        });
    }

    private synchronized boolean isDurable(final long sequence) {
        return sequence <= durableSequence;
    }

    /** Writes one copy after the other, so that a loss of power can tear only one. */
    private synchronized void flush() throws IOException {
        final MemberRecord latest = record();
        final byte[] bytes = latest.toBytes();
        for (final Path copy : copies) {
            write(copy, bytes);
        }
        durableSequence = latest.sequence();
    }

    /** Overwrites a file in place if possible. This needs one force, and no free space. */
    private static void write(final Path copy, final byte[] bytes) throws IOException {
        if (copy.toFile().length() != bytes.length) {
            StoreFiles.PLAIN.replace(copy, ByteBuffer.wrap(bytes));
            return;
        }
        try (FileChannel channel = StoreFiles.openExisting(copy, true)) {
            StoreFiles.write(channel, ByteBuffer.wrap(bytes), 0);
            StoreFiles.PLAIN.force(copy, channel);
        }
    }

    @Override
    public void close() {
        disk.shutdownNow();
        disk.close();
    }
}
