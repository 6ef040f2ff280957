package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Records the events of a connection, so that a test can wait for them. */
class RecordedConnection implements ConnectionHandler {
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    /** A handshake: its keys, the numbers of this end, and those of the peer. */
    record Ready(ConnectionKeys keys, KeyNumbers own, KeyNumbers peer) {}

    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
    private KeyNumbers numbers;

    @Override
    public KeyNumbers onConnect(final ConnectionKeys keys) {
        numbers = new KeyNumbers(NUMBERS.incrementAndGet(), NUMBERS.incrementAndGet());
        return numbers;
    }

    @Override
    public void onReady(final ConnectionKeys keys, final KeyNumbers peer) {
        events.add(new Ready(keys, numbers, peer));
    }

    @Override
    public void onEnd(final String reason, final boolean isTemporary) {
        events.add(String.valueOf(reason));
    }

    Ready awaitReady() throws InterruptedException {
        return (Ready) await();
    }

    String awaitEnd() throws InterruptedException {
        return (String) await();
    }

    private Object await() throws InterruptedException {
        final Object event = events.poll(20, TimeUnit.SECONDS);
        assertNotNull(event, "no event");
        return event;
    }

    boolean hasEvent() {
        return !events.isEmpty();
    }
}
