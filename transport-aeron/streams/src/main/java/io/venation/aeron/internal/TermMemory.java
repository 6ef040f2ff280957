package io.venation.aeron.internal;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.aeron.exceptions.StorageSpaceException;
import io.aeron.logbuffer.LogBufferDescriptor;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Allocates the term buffers of sparse streams. The driver would stand still while it allocates the 96 MiB of a long line, for
 * longer than a round trip. Instead, it creates a sparse file, and another thread allocates the pages while the stream
 * connects. If there is no memory for a page when it is used, the process can crash. So a stream is refused if the memory does
 * not suffice for all of them.
 */
public final class TermMemory {
    public static final String PUBLICATIONS = "publications";
    public static final String IMAGES = "images";

    private static final int PAGE_LENGTH = 4_096;
    private static final int PART_LENGTH = 256 * PAGE_LENGTH;
    private static final VarHandle WORD = ValueLayout.JAVA_LONG.varHandle();

    /** Bytes without pages in the sparse streams of this process. */
    private static final AtomicLong MISSING_BYTES = new AtomicLong();

    private static final AtomicLong REFUSALS = new AtomicLong();

    private TermMemory() {}

    /** Returns how many streams of this process have found no memory. */
    public static long refusalCount() {
        return REFUSALS.get();
    }

    /** Counts an error of a driver, if a stream has found no memory. */
    public static void onError(final Throwable error) {
        if (error instanceof StorageSpaceException || error.getCause() instanceof StorageSpaceException) {
            REFUSALS.incrementAndGet();
        }
    }

    /** Returns the same channel with sparse terms, so that a new stream does not stop the other streams of its driver. */
    public static String sparse(final String channel) {
        final ChannelUri uri = ChannelUri.parse(channel);
        uri.put(CommonContext.SPARSE_PARAM_NAME, "true");
        return uri.toString();
    }

    private static boolean isSparse(final UdpChannel channel) {
        return "true".equals(channel.channelUri().get(CommonContext.SPARSE_PARAM_NAME));
    }

    private static long freeBytes(final MediaDriver.Context context) {
        return context.aeronDirectory().getUsableSpace() - MISSING_BYTES.get();
    }

    /** Returns whether the memory suffices for one more stream now. If not, it counts a refusal. */
    public static boolean hasRoom(final MediaDriver.Context context, final int termLength) {
        final boolean hasRoom = LogBufferDescriptor.computeLogLength(termLength, PAGE_LENGTH) <= freeBytes(context);
        if (!hasRoom) {
            REFUSALS.incrementAndGet();
        }
        return hasRoom;
    }

    /**
     * Refuses a sparse stream if there is no memory for it.
     *
     * @param context    of the driver.
     * @param channel    of the stream.
     * @param termLength of the stream.
     * @throws StorageSpaceException if the memory does not suffice.
     */
    public static void require(final MediaDriver.Context context, final UdpChannel channel, final int termLength) {
        final long length = (long) LogBufferDescriptor.PARTITION_COUNT * termLength;
        final long freeBytes = freeBytes(context);
        if (isSparse(channel) && length > freeBytes) {
            throw new StorageSpaceException("a stream needs " + length + " bytes in " + context.aeronDirectoryName()
                    + ", and " + freeBytes + " are free");
        }
    }

    /**
     * Starts to allocate the term buffers of a stream, if they are sparse.
     *
     * @param context        of the driver.
     * @param channel        of the stream.
     * @param folder         {@link #PUBLICATIONS} or {@link #IMAGES}.
     * @param registrationId of the stream.
     */
    public static void allocate(
            final MediaDriver.Context context,
            final UdpChannel channel,
            final String folder,
            final long registrationId) {
        if (isSparse(channel)) {
            final Path file = Path.of(context.aeronDirectoryName(), folder, registrationId + ".logbuffer");
            final long length = file.toFile().length();
            MISSING_BYTES.addAndGet(length);
            Thread.ofPlatform().daemon().name("venation-terms").start(() -> allocate(context, file, length));
        }
    }

    private static void allocate(final MediaDriver.Context context, final Path file, final long length) {
        long missingBytes = length;
        try (Arena arena = Arena.ofConfined();
                FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            final MemorySegment terms = channel.map(FileChannel.MapMode.READ_WRITE, 0, length, arena);
            while (missingBytes > 0) {
                final long startNs = System.nanoTime();
                final long partLength = Math.min(PART_LENGTH, missingBytes);
                for (long offset = 0; offset < partLength; offset += PAGE_LENGTH) {
                    WORD.getAndAdd(terms, length - missingBytes + offset, 0L); // the stream may be writing to the page
                }
                missingBytes -= partLength;
                MISSING_BYTES.addAndGet(-partLength);
                LockSupport.parkNanos(
                        System.nanoTime() - startNs); // leave half of the time to the threads that connect
            }
        } catch (final NoSuchFileException e) {
            // the stream has ended already
        } catch (final IOException | InternalError e) { // SIGBUS: the file system is full
            context.errorHandler().onError(new IOException("no shared memory for the stream in " + file, e));
        } finally {
            MISSING_BYTES.addAndGet(-missingBytes);
        }
    }
}
