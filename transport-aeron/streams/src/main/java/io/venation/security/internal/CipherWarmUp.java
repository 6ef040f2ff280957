package io.venation.security.internal;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Opens the system's libraries for AES-GCM while a process connects. Without them, it makes the JVM compile AES-GCM, because only optimized
 * code uses the processor's instructions for AES. Before that compilation, a datagram takes about a millisecond, and a line
 * carries 10 Mbit/s.
 */
public final class CipherWarmUp {
    private static final int COUNT = 4_000;
    /** The JVM counts calls, so most datagrams are short. */
    private static final int SHORT_LENGTH = 32;

    private static final int LONG_LENGTH = 1_440;
    private static final int LONG_INTERVAL = 128;
    private static final AtomicBoolean IS_STARTED = new AtomicBoolean();

    private CipherWarmUp() {}

    /** Starts a thread that encrypts and decrypts some datagrams in memory, once in each process. Any thread. */
    public static void start() {
        AesGcm.checkProperty();
        if (!IS_STARTED.getAndSet(true)) {
            Thread.ofPlatform().daemon().name("venation-warm-up").start(CipherWarmUp::run);
        }
    }

    private static void run() {
        if (AesGcm.library() != null) { // opens the libraries, while the caller starts its media driver
            return;
        }
        final byte[] key = new byte[DatagramLayout.KEY_LENGTH]; // protects nothing
        final SendKey sender = new SendKey(0, key, Long.MAX_VALUE);
        final AesGcm receiver = AesGcm.of(key);
        final ByteBuffer datagram = DatagramCipher.newBuffer();
        final ByteBuffer contents = DatagramCipher.newBuffer();
        for (int i = 0; i < COUNT; i++) {
            final int length = i % LONG_INTERVAL == 0 ? LONG_LENGTH : SHORT_LENGTH;
            sender.encrypt(contents, 0, length, 1, datagram, 0, 0);
            receiver.decrypt(datagram, 0, length, 1, contents, 0);
        }
    }
}
