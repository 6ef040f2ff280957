package io.venation.security.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * Opens a TCP connection in the background, for the first attempt of a {@link SecureClient}. A new process reads its key meanwhile, which
 * takes about as long as a round trip between two sites. Thread-safe.
 */
public final class EarlySocket {
    /** After this time, the listener or a firewall may have dropped the connection. */
    private static final long LIFE_NS = TimeUnit.SECONDS.toNanos(2);

    private final long startNs;
    private final Socket socket = new Socket();

    private final FutureTask<Void> connecting;

    /**
     * Starts to connect, and returns at once.
     *
     * @param address of the listener, resolved.
     * @param clock   of the client. It measures the age of the socket.
     */
    public EarlySocket(final InetSocketAddress address, final NanoClock clock) {
        startNs = clock.nanoTime();
        connecting = new FutureTask<>(() -> {
            socket.connect(address);
            return null;
        });
        Thread.ofPlatform().daemon().name("tcp-connect").start(connecting);
        SecureConnection.prepare();
    }

    /** Returns this object. If it is too old, for example after a prompt for a password, closes the socket and returns null. */
    EarlySocket ifRecent(final long nowNs) {
        if (nowNs - startNs < LIFE_NS) {
            return this;
        }
        CloseHelper.quietClose(socket);
        return null;
    }

    /** Returns the socket, which may not be connected yet. The caller closes it. */
    public Socket socket() {
        return socket;
    }

    /** Waits until the socket is connected. */
    void await(final int timeoutMs) throws IOException {
        try {
            connecting.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (final ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } catch (final TimeoutException e) {
            throw new IOException("Connect timed out", e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
