package io.venation.host.internal.runtime;

import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.node.internal.Signer;
import io.venation.node.internal.StateChange;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/** Gives one protocol of a node its thread, its peers, its place on disk and the key of the node. */
public final class ProtocolHost implements Host, AutoCloseable {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    /** The parts of a node that its protocols share. */
    public record Node(
            Digest id,
            NodeThread thread,
            NodeFiles directory,
            Signer signer,
            NanoClock clock,
            EpochClock epochClock,
            RandomGenerator random,
            ErrorHandler errors) {}

    /** The file is replaced if it is longer: then it contains only the current state. */
    private static final long FILE_LIMIT = 16 << 20;

    private final Node node;
    private final String name;
    private final MessageCodec codec;
    private final BiConsumer<Digest, byte[]> output;
    /** Writes one state after the other. */
    private final ExecutorService disk =
            Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());

    /** The last message for another node, and its bytes. Most messages go to several nodes. Only the thread of the protocol uses these fields. */
    private Message sent;

    private byte[] sentBytes;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    /** The state after all writes, or null. Only the thread of the protocol uses it, and the next field. */
    private Message state;
    /** Length of the file after all writes. The first write after a start replaces the file. */
    private long fileLength = FILE_LIMIT;

    /**
     * Creates the host of a protocol.
     *
     * @param name   of the file with its state.
     * @param output sends an encoded message to a node.
     */
    public ProtocolHost(
            final Node node, final String name, final MessageCodec codec, final BiConsumer<Digest, byte[]> output) {
        this.node = node;
        this.name = name;
        this.codec = codec;
        this.output = output;
    }

    /** Returns an encoded message. */
    public static byte[] encode(final MessageCodec codec, final Message message) {
        return encode(codec, message, new ExpandableArrayBuffer());
    }

    private static byte[] encode(final MessageCodec codec, final Message message, final ExpandableArrayBuffer buffer) {
        final int length = codec.encode(message, buffer, 0); // can replace the array of the buffer
        return Arrays.copyOf(buffer.byteArray(), length);
    }

    @Override
    public Digest self() {
        return node.id();
    }

    @Override
    public long nanoTime() {
        return node.clock().nanoTime();
    }

    @Override
    public long clockMs() {
        return node.epochClock().time();
    }

    @Override
    public RandomGenerator random() {
        return node.random();
    }

    @Override
    public void after(final long delayMs, final Runnable action) {
        node.thread().after(delayMs, action);
    }

    @Override
    public void send(final Digest to, final Message message) {
        if (to.equals(self())) {
            return;
        }
        if (message != sent) {
            sentBytes = encode(codec, message, buffer);
            sent = message;
        }
        output.accept(to, sentBytes);
    }

    /** Reads the durable state of the run before, or null. Call this method before the protocol starts. */
    public Message state() throws IOException {
        for (final byte[] each : node.directory().states(name)) {
            state = StateChange.after(state, codec.decode(new UnsafeBuffer(each), 0, each.length));
        }
        return state;
    }

    /** Writes the state, or its change. If the disk is full or fails, tries again every second, and reports it once. */
    @Override
    public void persist(final Message written, final Runnable onDurable) {
        state = StateChange.after(state, written);
        final boolean isChange = written instanceof StateChange && fileLength < FILE_LIMIT;
        final byte[] encoded = encode(codec, isChange ? written : state, buffer);
        final long offset = isChange ? fileLength : 0;
        fileLength = offset + NodeFiles.RECORD_HEADER_LENGTH + encoded.length;
        disk.execute(() -> {
            boolean isReported = false;
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    if (isChange) {
                        node.directory().change(name, encoded, offset);
                    } else {
                        node.directory().state(name, encoded);
                    }
                    node.thread().run(onDurable);
                    return;
                } catch (final IOException e) {
                    if (!isReported) {
                        node.errors().onError(e);
                        isReported = true;
                    }
                    LockSupport.parkNanos(RETRY_NS);
                }
            }
        });
    }

    @Override
    public Signer signer() {
        return node.signer();
    }

    @Override
    public void close() {
        disk.shutdownNow();
        disk.close();
    }
}
