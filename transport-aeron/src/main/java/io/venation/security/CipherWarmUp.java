package io.venation.security;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Makes the JVM compile AES-GCM while a process connects. The JVM uses the processor's instructions for AES only in optimized
 * code. Until then, a datagram takes about a millisecond, and a line would carry 10 Mbit/s for its first second.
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
        if (!IS_STARTED.getAndSet(true)) {
            Thread.ofPlatform().daemon().name("venation-warm-up").start(CipherWarmUp::run);
        }
    }

    private static void run() {
        final byte[] key = new byte[DatagramLayout.KEY_LENGTH]; // protects nothing
        final SendKey sender = new SendKey(0, key, Long.MAX_VALUE);
        final ChainKey receiver = ChainKey.first(key);
        final byte[] datagram = new byte[LONG_LENGTH + DatagramLayout.OVERHEAD];
        final byte[] plain = new byte[LONG_LENGTH];
        for (int i = 0; i < COUNT; i++) {
            receiver.decrypt(
                    datagram, sender.encrypt(datagram, i % LONG_INTERVAL == 0 ? LONG_LENGTH : SHORT_LENGTH, 0), plain);
        }
    }
}
