package io.venation.kafka.internal;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.agrona.CloseHelper;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * Reads the requests of one client on one thread, and sends the replies in their order on another. Produce requests overlap. Each other
 * request starts when all earlier ones are answered.
 */
final class Connection {
    static final int PRODUCE_LIMIT = 16 << 20;
    static final int REQUEST_LIMIT = 256 << 10;

    private static final int LOGIN_REQUEST_LIMIT = 4 << 10;
    private static final int OVERLAP_LIMIT = 256;
    private static final int CHUNK_LENGTH = 64 << 10;
    /** The first bytes of a handshake of TLS. */
    private static final int TLS_START = 0x1603;
    /** The lowest length whose first byte is printable. */
    private static final int TEXT_START = ' ' << 24;

    private static final long POLL_MS = 100;
    private static final long LOGIN_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long TRANSFER_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long IDLE_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long NEVER_NS = Long.MAX_VALUE / 2;

    private record Pending(ResponseHeader header, short version, Reply reply, int permits) {}

    private static final Pending END = new Pending(null, (short) 0, null, 0);

    private final Socket socket;
    private final SSLContext tls;
    private final Requests requests;
    private final MemoryBudget requestMemory;
    private final MemoryBudget replyMemory;
    private final Events events;
    /** Another user of this machine needs a login that does not exist. Its requests for metadata fail with an error of authorization. */
    private final boolean isRefused;

    private final Client client;
    private final Login login;
    private final BlockingQueue<Pending> replies = new LinkedBlockingQueue<>();
    private final Semaphore overlap = new Semaphore(OVERLAP_LIMIT);
    private final long startNs = System.nanoTime();
    private final Thread replier = KafkaEndpoint.thread("reply", this::reply);
    private volatile Thread reader;

    /** The socket, or its TLS layer. */
    private Socket channel;

    private OutputStream out;
    private volatile long idleDeadlineNs = startNs + IDLE_NS;
    private volatile long readDeadlineNs = startNs + NEVER_NS;
    private volatile long writeDeadlineNs = startNs + NEVER_NS;
    private volatile boolean isEstablished;

    Connection(
            final Socket socket,
            final boolean isRefused,
            final KafkaOptions options,
            final Requests requests,
            final MemoryBudget requestMemory,
            final MemoryBudget replyMemory,
            final Events events) {
        this.socket = socket;
        this.requests = requests;
        this.requestMemory = requestMemory;
        this.replyMemory = replyMemory;
        this.events = events;
        tls = options.tls();
        this.isRefused = isRefused;
        client = new Client(isRefused ? _ -> null : options.users());
        client.host = "/" + socket.getInetAddress().getHostAddress();
        login = new Login(client, this::report);
    }

    void start(final Runnable onEnd) {
        reader = KafkaEndpoint.thread("read", () -> {
            try {
                guard(this::read);
            } finally {
                close();
                KafkaEndpoint.join(replier);
                onEnd.run();
            }
        });
        reader.start();
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private void guard(final Task task) {
        try {
            task.run();
        } catch (final SSLException e) {
            if (!isEstablished && !client.isGone() && !(e.getCause() instanceof IOException)) {
                report("its TLS handshake has failed: " + e.getMessage());
            }
            close();
        } catch (final IOException | InterruptedException _) {
            close(); // the client has left
        } catch (final RuntimeException | InternalError | OutOfMemoryError | LinkageError e) {
            if (!client.isGone()) {
                report("closed its connection: " + (e instanceof KafkaException ? e.getMessage() : e));
            }
            close();
        }
    }

    private void report(final String event) {
        if (!isRefused) { // the log has the refusal
            events.report("client at " + socket.getInetAddress().getHostAddress() + ": " + event);
        }
    }

    private void read() throws IOException, InterruptedException {
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        channel = tls == null ? socket : tls.getSocketFactory().createSocket(socket, null, true);
        final DataInputStream in = new DataInputStream(new BufferedInputStream(channel.getInputStream()));
        out = new BufferedOutputStream(channel.getOutputStream());
        replier.start();
        while (!client.isGone()) {
            try (MemoryBudget.Lease lease = requestMemory.lease()) {
                onRequest(readRequest(in, lease), lease);
            }
        }
        in.transferTo(
                OutputStream
                        .nullOutputStream()); // unread bytes would reset the connection before the last reply arrives
    }

    private ByteBuffer readRequest(final DataInputStream in, final MemoryBudget.Lease lease) throws IOException {
        idleDeadlineNs = System.nanoTime() + IDLE_NS;
        in.mark(1);
        in.readByte();
        in.reset();
        idleDeadlineNs = System.nanoTime() + NEVER_NS;
        readDeadlineNs = System.nanoTime() + TRANSFER_NS;
        final int length = in.readInt();
        int limit = client.needsLogin() ? LOGIN_REQUEST_LIMIT : PRODUCE_LIMIT;
        if (length > REQUEST_LIMIT && length <= limit) {
            in.mark(Short.BYTES);
            limit = in.readShort() == ApiKeys.PRODUCE.id ? limit : REQUEST_LIMIT;
            in.reset();
        }
        if (length <= 0 || length > limit) {
            throw new InvalidRequestException(describe(length, limit));
        }
        final ByteBuffer bytes = lease.read(in, length, length);
        if (bytes.remaining() < length) {
            throw new EOFException();
        }
        readDeadlineNs = System.nanoTime() + NEVER_NS;
        return bytes;
    }

    private static String describe(final int length, final int limit) {
        if (length >>> Short.SIZE == TLS_START) {
            return "it uses TLS, but this site has no --kafka-cert";
        }
        return length <= 0 || length >= TEXT_START
                ? "it does not speak Kafka's protocol"
                : "a request has " + length + " bytes, and the limit is " + limit;
    }

    private void onRequest(final ByteBuffer bytes, final MemoryBudget.Lease lease)
            throws IOException, InterruptedException {
        if (login.expectsBareToken()) {
            if (acquire(OVERLAP_LIMIT)) {
                login.onBareToken(bytes);
                send(ByteBuffer.allocate(0));
                overlap.release(OVERLAP_LIMIT);
            }
            return;
        }
        final RequestHeader header = RequestHeader.parse(bytes);
        final int permits = header.apiKey() == ApiKeys.PRODUCE ? 1 : OVERLAP_LIMIT;
        if (acquire(permits)) {
            isEstablished = !client.needsLogin();
            client.id = header.clientId();
            final Client asking =
                    isRefused && header.apiKey() == ApiKeys.METADATA ? Client.withoutPermissions() : client;
            final Reply reply = requests.accept(header, bytes, asking, login, lease);
            replies.add(new Pending(header.toResponseHeader(), Requests.replyVersion(header), reply, permits));
            if (reply.isLast()) {
                acquire(OVERLAP_LIMIT + 1); // until the connection ends
            }
        }
    }

    /** Returns false if the connection has ended. */
    private boolean acquire(final int permits) throws InterruptedException {
        while (!client.isGone()) {
            if (overlap.tryAcquire(permits, POLL_MS, TimeUnit.MILLISECONDS)) {
                return true;
            }
        }
        return false;
    }

    private void reply() {
        guard(() -> {
            for (Pending pending = replies.take(); !client.isGone(); pending = replies.take()) {
                try (MemoryBudget.Lease lease = replyMemory.lease()) {
                    final ApiMessage body = pending.reply.await(lease);
                    if (body != null) {
                        send(encode(pending, body, lease));
                    }
                }
                if (pending.reply.isLast()) {
                    client.onGone();
                    writeDeadlineNs = System.nanoTime() + LINGER_NS;
                    channel.shutdownOutput();
                    return;
                }
                overlap.release(pending.permits);
            }
        });
    }

    private static ByteBuffer encode(final Pending pending, final ApiMessage body, final MemoryBudget.Lease lease) {
        final ObjectSerializationCache cache = new ObjectSerializationCache();
        final short headerVersion = pending.header.headerVersion();
        final ByteBuffer bytes = ByteBuffer.wrap(
                lease.array(pending.header.data().size(cache, headerVersion) + body.size(cache, pending.version)));
        pending.header.data().write(new ByteBufferAccessor(bytes), cache, headerVersion);
        body.write(new ByteBufferAccessor(bytes), cache, pending.version);
        return bytes.flip();
    }

    private void send(final ByteBuffer bytes) throws IOException {
        writeDeadlineNs = System.nanoTime() + TRANSFER_NS;
        out.write(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.remaining()).array());
        for (int offset = 0; offset < bytes.remaining(); offset += CHUNK_LENGTH) {
            out.write(bytes.array(), bytes.arrayOffset() + offset, Math.min(CHUNK_LENGTH, bytes.remaining() - offset));
            writeDeadlineNs = System.nanoTime() + TRANSFER_NS;
        }
        out.flush();
        writeDeadlineNs = System.nanoTime() + NEVER_NS;
    }

    /** Closes the connection if it has exceeded a time limit. Any thread. */
    void checkTime(final long nowNs) {
        final boolean isWaiting =
                isEstablished && overlap.availablePermits() == 0; // a member can wait long for its group
        if (nowNs - writeDeadlineNs > 0) {
            expire("it does not read its reply");
        } else if (client.needsLogin() && nowNs - startNs > LOGIN_NS) {
            expire("it has not logged in within " + TimeUnit.NANOSECONDS.toSeconds(LOGIN_NS) + " s");
        } else if (nowNs - readDeadlineNs > 0 && !isWaiting) {
            expire("its request is incomplete after " + TimeUnit.NANOSECONDS.toSeconds(TRANSFER_NS) + " s");
        } else if (nowNs - idleDeadlineNs > 0 && !isWaiting) {
            close();
        }
    }

    private void expire(final String cause) {
        if (!client.isGone()) {
            report("closed its connection: " + cause);
        }
        close();
    }

    boolean isEstablished() {
        return isEstablished;
    }

    long startNs() {
        return startNs;
    }

    /** Closes the socket below TLS, which could wait for the client. Any thread. */
    void close() {
        client.onGone();
        CloseHelper.quietClose(socket);
        replies.add(END);
        LockSupport.unpark(replier);
    }

    /** Waits for both threads, after {@link #close}. */
    void join() {
        KafkaEndpoint.join(reader);
    }
}
