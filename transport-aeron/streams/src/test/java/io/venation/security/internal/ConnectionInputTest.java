package io.venation.security.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.internal.codec.security.EndEncoder;
import io.venation.internal.codec.security.KeyNumbersEncoder;
import io.venation.internal.codec.security.MessageHeaderEncoder;
import io.venation.security.RecordedConnection;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ConnectionInputTest {
    private static final int TRIAL_COUNT = 100_000;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);

    private byte[] keyNumbers(final long sender, final long receiver) {
        return message(new KeyNumbersEncoder()
                .wrapAndApplyHeader(buffer, 2, new MessageHeaderEncoder())
                .clientId(-5)
                .sender(sender)
                .receiver(receiver)
                .encodedLength());
    }

    private byte[] end(final String reason) {
        return message(new EndEncoder()
                .wrapAndApplyHeader(buffer, 2, new MessageHeaderEncoder())
                .putReason(reason.getBytes(US_ASCII), 0, reason.length())
                .encodedLength());
    }

    private byte[] message(final int bodyLength) {
        final int length = MessageHeaderEncoder.ENCODED_LENGTH + bodyLength;
        buffer.putShort(0, (short) length, ByteOrder.LITTLE_ENDIAN);
        return Arrays.copyOf(buffer.byteArray(), 2 + length);
    }

    private static ConnectionInput input(final byte[] bytes) {
        return new ConnectionInput(new ByteArrayInputStream(bytes), () -> 0);
    }

    @Test
    void shouldReadMessages() throws IOException {
        assertEquals(
                new ConnectionInput.Greeting(-5, new KeyNumbers(7, -2), 0),
                input(keyNumbers(7, 0xFFFF_FFFEL)).readGreeting());
        assertEquals("closed", input(end("closed")).readEnd(new RecordedConnection()));
        assertEquals("", input(end("")).readEnd(new RecordedConnection()));
    }

    /** The peers send faster than the readers can read, so no reader ever waits. Each reader starts while the earlier ones run. */
    @RepeatedTest(value = 10, failureThreshold = 1)
    @Timeout(60)
    void shouldLetOtherVirtualThreadsRun() throws InterruptedException {
        final byte[] ignored = keyNumbers(1, 2);
        final Semaphore started = new Semaphore(0);
        final AtomicBoolean isOver = new AtomicBoolean();
        try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (int i = 0; i < 3 * Runtime.getRuntime().availableProcessors(); i++) {
                    final InputStream endless = new InputStream() {
                        private long position;

                        @Override
                        public int read() {
                            return isOver.get() ? -1 : ignored[(int) (position++ % ignored.length)] & 0xFF;
                        }
                    };
                    readers.submit(() -> {
                        started.release();
                        return new ConnectionInput(endless, () -> 0).readEnd(new RecordedConnection());
                    });
                    started.acquire();
                }
            } finally {
                isOver.set(true);
            }
        }
    }

    @Test
    void shouldRefuseAnotherVersionAndNameTheRemedy() {
        final byte[] greeting = keyNumbers(1, 2);
        greeting[Short.BYTES + MessageHeaderEncoder.versionEncodingOffset()] = 1;
        final String message = assertThrows(ConnectionInput.RefusedException.class, input(greeting)::readGreeting)
                .getMessage();
        assertTrue(message.contains("one end has 1, the other 2. Stop Venation at all sites"), message);
    }

    @Test
    void shouldRefuseOneKeyForTwoEndpoints() {
        assertThrows(IOException.class, () -> input(keyNumbers(7, 7)).readGreeting());
    }

    /** Each changed message is either valid or causes an {@code IOException}. */
    @Test
    @Tag("slow")
    void shouldSurviveChangedMessages() {
        final Random random = new Random(14);
        int refusedCount = 0;
        for (int i = 0; i < TRIAL_COUNT; i++) {
            final boolean isGreeting = random.nextBoolean();
            final byte[] bytes = isGreeting ? keyNumbers(1, 2) : end("the reason");
            for (int change = random.nextInt(1, 4); change > 0; change--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                if (isGreeting) {
                    input(bytes).readGreeting();
                } else {
                    input(bytes).readEnd(new RecordedConnection());
                }
            } catch (final IOException e) {
                refusedCount++;
            }
        }
        assertTrue(refusedCount > TRIAL_COUNT / 10, "refused=" + refusedCount);
    }
}
