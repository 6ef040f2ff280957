package io.venation.aeron.internal.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NotYetConnectedException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Timeout(60)
final class DatagramBatchTest {
    private static final long SEED = 13;
    private static final int SOL_SOCKET = 1;
    private static final int SO_NO_CHECK = 11;

    private final Random random = new Random(SEED);
    private final Queue<ByteBuffer> expected = new ArrayDeque<>();
    private final ByteBuffer received = ByteBuffer.allocate(65_507);
    private DatagramChannel sender;
    private DatagramChannel receiver;
    private DatagramBatch batch;
    /** Datagrams that have taken a system call of their own. */
    private int singleCount;

    private boolean isFull;

    @BeforeEach
    void open() throws IOException {
        receiver = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
        sender = DatagramChannel.open().connect(receiver.getLocalAddress());
        batch = new DatagramBatch(sender, datagram -> {
            try {
                singleCount++;
                return isFull ? 0 : sender.write(datagram);
            } catch (final IOException | NotYetConnectedException e) {
                return 0; // as Aeron does
            }
        });
    }

    @AfterEach
    void close() {
        CloseHelper.quietCloseAll(sender, receiver);
    }

    private ByteBuffer next(final int length) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        expected.add(ByteBuffer.wrap(bytes));
        return ByteBuffer.wrap(bytes);
    }

    /** Returns the length, or 0 if the socket is full. */
    private int add(final ByteBuffer datagram) {
        final int length = datagram.remaining();
        if (batch.room(length) == 0) {
            return 0;
        }
        batch.bytes().put(batch.endOffset(), datagram, 0, length);
        batch.added(length);
        return length;
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldHaveRoomForOneSystemCall() throws IOException {
        assertEquals(64, batch.room(32));
        assertEquals(1, batch.room(65_500));
        for (int room = 44; room > 0; room--) {
            assertEquals(room, batch.room(1_468));
            add(next(1_468));
        }
        assertEquals(1, batch.room(32), "only the last datagram can be shorter");
        receiveAll();
        assertEquals(0, singleCount);
    }

    private void addFrame() {
        for (int i = 0; i < 9; i++) {
            final int length = i < 8 ? 1_440 : 1_216;
            assertEquals(length, add(next(length)));
        }
    }

    private void receiveAll() throws IOException {
        assertTrue(batch.flush());
        while (!expected.isEmpty()) {
            receiver.receive(received.clear());
            assertEquals(expected.remove(), received.flip(), "seed=" + SEED);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldSendTheDatagramsOfAFrameTogether() throws IOException {
        addFrame();
        addFrame();
        receiveAll();
        assertEquals(0, singleCount);
    }

    @Test
    void shouldKeepOrderAndLengthOfAllDatagrams() throws IOException {
        final int[] lengths = {32, 60, 1_216, 1_440, 1_472, 9_000};
        for (int round = 0; round < 1_000; round++) {
            int length = 0;
            for (int total = 0; total < 80_000 && expected.size() < 70; total += length) { // fits the receiver's buffer
                length = total > 0 && random.nextInt(1 + round % 100) > 0
                        ? length
                        : lengths[random.nextInt(lengths.length)];
                assertEquals(length, random.nextInt(80) == 0 ? batch.send(next(length)) : add(next(length)));
            }
            receiveAll();
        }
    }

    /** Linux refuses to divide a buffer if the socket sends no checksums. Some network interfaces cause the same. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldSendSingleDatagramsIfTheSystemRefusesABatch() throws Exception {
        RawSocketOption.set(sender, SOL_SOCKET, SO_NO_CHECK, 1);
        addFrame();
        receiveAll();
        addFrame();
        receiveAll();
        assertEquals(18, singleCount);
    }

    /** A path whose MTU shrinks has the same effect. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldSendALoneDatagramIfTheSystemBeginsToRefuseBatches() throws Exception {
        addFrame();
        receiveAll();
        RawSocketOption.set(sender, SOL_SOCKET, SO_NO_CHECK, 1);
        assertEquals(1_216, add(next(1_216)));
        receiveAll();
    }

    /** Aeron disconnects the socket if the name of the receiver has got another address. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldWaitWhileTheSocketIsNotConnected() throws IOException {
        addFrame();
        sender.disconnect();
        assertFalse(batch.flush());
        sender.connect(receiver.getLocalAddress());
        receiveAll();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldKeepADatagramWhileTheSocketIsFull() throws IOException {
        assertEquals(32, add(next(32)));
        isFull = true;
        assertFalse(batch.flush());
        assertEquals(0, add(ByteBuffer.allocate(1_440)));
        assertEquals(0, batch.send(ByteBuffer.allocate(32)));
        isFull = false;
        addFrame();
        receiveAll();
    }
}
