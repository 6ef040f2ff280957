package io.venation.journal.internal;

import io.venation.internal.codec.journal.SegmentHeaderEncoder;
import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.state.JournalHistory;
import io.venation.journal.internal.state.StateFiles;
import io.venation.journal.internal.state.StateKeeper;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Opens the control file without a recovery, and manages its header page, which determines the format of the segments. Any thread. */
public final class ControlFile implements AutoCloseable {
    public final SegmentHeader header;
    public final ControlMap hints;
    public final StateKeeper keeper;
    private final Path directory;
    private final boolean wasPacked;
    private volatile boolean hasBlocks;

    private ControlFile(
            final Path directory, final FileChannel channel, final SegmentHeader header, final FileChannel.MapMode mode)
            throws IOException {
        this.directory = directory;
        this.header = header;
        hints = new ControlMap(directory, channel, mode);
        wasPacked = isPacked();
        keeper = new StateKeeper(directory, header, hints, () -> SegmentFiles.list(directory));
        try {
            keeper.reload();
        } catch (final IOException | RuntimeException e) {
            hints.close();
            throw e;
        }
    }

    /** Creates the file, and keeps the values of an existing one. */
    public static ControlFile create(
            final Path directory, final SegmentHeader header, final SegmentFormat format, final StoreFiles files)
            throws IOException {
        synchronized (ControlMap.MONITORS.of(directory)) {
            final Path path = directory.resolve(ControlMap.NAME);
            try (FileChannel channel = StoreFiles.open(
                    path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                if (channel.size() < ControlMap.LENGTH) {
                    StoreFiles.writeZeroes(channel, channel.size(), ControlMap.LENGTH - channel.size());
                }
                final long hasMessages = format.content == StreamContent.MESSAGES ? ControlMap.ALL_BITS : 0;
                StoreFiles.write(
                        channel, ByteBuffer.allocate(Long.BYTES).putLong(0, hasMessages), ControlMap.MESSAGES_OFFSET);
                StoreFiles.write(channel, header.page(format), 0);
                files.force(path, channel);
                return new ControlFile(directory, channel, header, FileChannel.MapMode.READ_WRITE);
            }
        }
    }

    /** Returns whether the creation of the file was interrupted: {@link #create} writes its first page last. */
    static boolean isUnfinished(final Path path) throws IOException {
        synchronized (ControlMap.MONITORS.of(path.toAbsolutePath().getParent())) {
            final ByteBuffer page = ByteBuffer.allocate(SegmentHeader.PAGE_LENGTH);
            try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ)) {
                StoreFiles.read(channel, page, 0);
            }
            page.flip();
            return page.equals(ByteBuffer.allocate(page.limit()));
        }
    }

    /** Maps the file. Returns null if it is missing or damaged. */
    public static ControlFile openOrNull(final Path directory) throws IOException {
        synchronized (ControlMap.MONITORS.of(directory)) {
            final Path path = directory.resolve(ControlMap.NAME);
            final boolean isWritable = Files.isWritable(path);
            try (FileChannel channel = StoreFiles.openExisting(path, isWritable)) {
                final SegmentHeader header = SegmentHeader.read(path, channel);
                return header == null || channel.size() < ControlMap.LENGTH
                        ? null
                        : new ControlFile(
                                directory,
                                channel,
                                header,
                                isWritable ? FileChannel.MapMode.READ_WRITE : FileChannel.MapMode.READ_ONLY);
            } catch (final NoSuchFileException e) {
                return null;
            }
        }
    }

    /** Reads the history of a journal that need not be open. */
    public static JournalHistory history(final Path directory) throws IOException {
        try (ControlFile control = ControlFile.openOrNull(directory)) {
            final SiteState state = control == null ? StateFiles.read(directory) : control.keeper.current();
            return state == null
                    ? JournalHistory.ofFile(directory, JournalHistory.readFile(directory))
                    : JournalHistory.of(state);
        }
    }

    /** Restores the length and the header of the file. No other process can open it without them. */
    public void restore() throws IOException {
        synchronized (ControlMap.MONITORS.of(directory)) {
            hints.requireInPlace();
            final Path path = directory.resolve(ControlMap.NAME);
            try (FileChannel file = StoreFiles.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                if (file.size() < ControlMap.LENGTH || SegmentHeader.read(path, file) == null) {
                    StoreFiles.writeZeroes(file, file.size(), Math.max(0, ControlMap.LENGTH - file.size()));
                    StoreFiles.write(file, header.page(format()), 0);
                }
            }
        }
    }

    /** Returns the format of the segments. Another process can change it until the first frame. */
    public SegmentFormat format() {
        if (!wasPacked && !isPacked()) {
            return SegmentFormat.PADDED_BYTES;
        }
        if (!keeper.hasMessages()) {
            return SegmentFormat.PACKED_BYTES;
        }
        return hasBlocks() ? SegmentFormat.PACKED_BLOCKS : SegmentFormat.PACKED_MESSAGES;
    }

    public boolean hasBlocks() {
        if (!hasBlocks && version() == SegmentFormat.PACKED_BLOCKS.version) { // one changed bit must not raise it
            try {
                final byte[] page =
                        hints.memory.asSlice(0, SegmentHeader.PAGE_LENGTH).toArray(ValueLayout.JAVA_BYTE);
                if (SegmentHeader.decode(directory, ByteBuffer.wrap(page)) != null) {
                    hasBlocks = true;
                }
            } catch (final StoreException _) {
                return false;
            }
        }
        return hasBlocks;
    }

    /** Raises the journal to format 3, durably. Caller: its writer. Idempotent. */
    public void allowBlocks(final StoreFiles files) throws IOException {
        if (!hasBlocks()) {
            hints.requireInPlace();
            create(directory, header, SegmentFormat.PACKED_BLOCKS, files).close();
        }
    }

    private boolean isPacked() {
        return version() == FrameEntry.VERSION || hasBlocks();
    }

    private short version() {
        return (short) hints.get(SegmentHeaderEncoder.versionEncodingOffset());
    }

    @Override
    public void close() {
        hints.close();
    }
}
