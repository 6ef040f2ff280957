package io.venation.security;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.agrona.CloseHelper;

/** Passes TCP connections on to another port of the loopback address until it is closed, which cuts the line. */
public final class Relay implements AutoCloseable {
    private final ServerSocket server;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<ByteArrayOutputStream> captured = new CopyOnWriteArrayList<>();
    private volatile boolean isCapturing;
    private volatile int target;
    private volatile CountDownLatch answers = new CountDownLatch(0);

    Relay(final int target) throws IOException {
        this(0, target);
    }

    /** Listens at a port, or at a free one if it is 0. */
    public Relay(final int port, final int target) throws IOException {
        server = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        this.target = target;
        Thread.startVirtualThread(this::accept);
    }

    /** Keeps the bytes of all later connections. */
    public Relay capture() {
        isCapturing = true;
        return this;
    }

    /** Returns the bytes of each direction of each connection so far. */
    public List<byte[]> captured() {
        return captured.stream().map(ByteArrayOutputStream::toByteArray).toList();
    }

    int port() {
        return server.getLocalPort();
    }

    /** Returns the number of connections since the start. */
    int connectionCount() {
        return sockets.size() / 2;
    }

    /** Cuts all connections, and passes the next ones on to another port. */
    void redirect(final int newTarget) {
        target = newTarget;
        sockets.forEach(CloseHelper::quietClose);
    }

    /** Keeps what the other port sends, until {@link #releaseAnswers}. */
    void holdAnswers() {
        answers = new CountDownLatch(1);
    }

    void releaseAnswers() {
        answers.countDown();
    }

    private void accept() {
        try {
            while (true) {
                final Socket in = server.accept();
                final Socket out = new Socket(InetAddress.getLoopbackAddress(), target);
                sockets.addAll(List.of(in, out));
                Thread.startVirtualThread(() -> copy(in, out));
                Thread.startVirtualThread(() -> copyAnswers(out, in));
            }
        } catch (final IOException e) {
            // closed
        }
    }

    private void copyAnswers(final Socket from, final Socket to) {
        try {
            answers.await();
            copy(from, to);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void copy(final Socket from, final Socket to) {
        final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        captured.add(kept);
        final byte[] part = new byte[1 << 14];
        try {
            final InputStream input = from.getInputStream();
            for (int length = input.read(part); length >= 0; length = input.read(part)) {
                if (isCapturing) {
                    kept.write(part, 0, length);
                }
                to.getOutputStream().write(part, 0, length);
            }
        } catch (final IOException e) {
            // closed
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(server);
        sockets.forEach(CloseHelper::quietClose);
    }
}
