package io.venation.bench.internal.handshake;

import io.venation.cli.CommandFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/**
 * Opens TCP connections at an even rate, and keeps them until it is closed. They send nothing, or the start of a TLS
 * handshake and then garbage.
 */
final class Strangers implements AutoCloseable {
    private static final byte[] HELLO = {22, 3, 1, 2, 0, 1, 0, 1, (byte) 0xFC, 3, 3};
    private static final int GARBAGE_LENGTH = 517;

    private final List<Socket> sockets = new ArrayList<>();
    private final Thread thread;
    private volatile boolean isClosed;
    /** The thread sets it before it ends. */
    private IOException failure;

    /**
     * Starts to connect.
     *
     * @param address     of the listener.
     * @param count       of connections.
     * @param durationNs  until the last one.
     * @param hasGarbage  whether they send something.
     */
    Strangers(final InetSocketAddress address, final int count, final long durationNs, final boolean hasGarbage) {
        final byte[] garbage = new byte[GARBAGE_LENGTH];
        new Random(1).nextBytes(garbage);
        System.arraycopy(HELLO, 0, garbage, 0, HELLO.length);
        thread = Thread.ofPlatform().name("strangers").start(() -> {
            final long startNs = System.nanoTime();
            while (!isClosed && failure == null && sockets.size() < count) {
                final long dueNs = startNs + durationNs / count * sockets.size();
                LockSupport.parkNanos(Math.min(dueNs - System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(10)));
                if (System.nanoTime() - dueNs >= 0) {
                    connect(address, hasGarbage ? garbage : new byte[0]);
                }
            }
        });
    }

    private void connect(final InetSocketAddress address, final byte[] content) {
        final Socket socket = new Socket();
        sockets.add(socket);
        try {
            socket.connect(address);
        } catch (final IOException e) {
            failure = e;
            return;
        }
        try {
            socket.getOutputStream().write(content);
        } catch (final IOException e) {
            // the listener has closed the connection already
        }
    }

    /** Closes all connections. Fails if one could not be opened, because the measurement then had fewer strangers than it reports. */
    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        sockets.forEach(CloseHelper::quietClose);
        if (failure != null) {
            throw new CommandFailure(
                    "stranger " + sockets.size() + " cannot connect: " + failure.getMessage(), failure);
        }
    }
}
