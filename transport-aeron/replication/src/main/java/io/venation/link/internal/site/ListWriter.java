package io.venation.link.internal.site;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Worker;
import io.venation.seal.internal.FrameSealer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.CloseHelper;

/** Appends entries to the {@link StreamList}. A worker waits for the disk, because the thread of the site also moves frames. One thread. */
final class ListWriter implements AutoCloseable {
    private static final int FRAME_LENGTH = SealedFrameLayout.LENGTH - SealedFrameLayout.FRAME_OFFSET;

    /** The time between a failed attempt and the next. */
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Environment env;
    private final AtomicReference<IOException> failure = new AtomicReference<>();
    private volatile boolean isBusy;
    private long retryNs;

    /** Null before the first entry. */
    private Worker worker;

    ListWriter(final Environment env) {
        this.env = env;
        retryNs = env.clock().nanoTime();
    }

    /** Throws each failure once. */
    void check(final long nowNs) throws IOException {
        final IOException error = failure.getAndSet(null);
        if (error != null) {
            retryNs = nowNs + RETRY_NS;
            throw error;
        }
    }

    /** Returns whether all entries are durable, or have failed long enough ago. */
    boolean isIdle(final long nowNs) {
        return !isBusy && failure.get() == null && nowNs - retryNs >= 0;
    }

    /** Appends entries, unless this site has left its present epoch by then. */
    void append(final StreamContext list, final List<ListEntry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        final StreamEpoch epoch = list.served.control.state().epoch();
        worker = worker == null ? env.workers().apply("venation-link-list") : worker;
        isBusy = true;
        worker.execute(() -> {
            final FrameKernels kernels = env.newKernels();
            try (FrameJournal journal = FrameJournal.open(list.directory, kernels, env.epochClock(), false)) {
                if (journal.control().state().epoch().equals(epoch)) {
                    append(journal, kernels, frames(entries));
                }
            } catch (final IOException e) {
                failure.set(e);
            } catch (final UncheckedIOException e) {
                failure.set(e.getCause());
            } finally {
                isBusy = false;
                env.turns().wake();
            }
        });
    }

    private static List<ByteArrayOutputStream> frames(final List<ListEntry> entries) {
        final List<ByteArrayOutputStream> frames = new ArrayList<>();
        for (final ListEntry entry : entries) {
            final byte[] line = entry.line().getBytes(UTF_8);
            if (frames.isEmpty() || frames.getLast().size() + line.length > FRAME_LENGTH) {
                frames.add(new ByteArrayOutputStream());
            }
            frames.getLast().writeBytes(line);
        }
        return frames;
    }

    private static void append(
            final FrameJournal journal, final FrameKernels kernels, final List<ByteArrayOutputStream> frames)
            throws IOException {
        journal.declare(StreamContent.BYTES);
        final FrameSealer sealer = new FrameSealer(kernels, journal.suite(), true);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment frame = arena.allocate(SealedFrameLayout.STRIDE, Long.SIZE);
            for (final ByteArrayOutputStream lines : frames) {
                frame.fill((byte) 0).asByteBuffer().put(SealedFrameLayout.FRAME_OFFSET, lines.toByteArray());
                sealer.seal(frame.address(), SealedFrameLayout.STRIDE, 1, journal.next(), new int[] {lines.size()});
                if (journal.append(frame.address(), SealedFrameLayout.STRIDE, 1) < 0) {
                    throw new IOException("the disk is full, or has failed");
                }
            }
        }
    }

    @Override
    public void close() {
        CloseHelper.close(worker);
    }
}
