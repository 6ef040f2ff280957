package io.venation.aeron.internal.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import io.venation.nativehash.internal.NativeLibrary;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
final class ReceiveBatchTest {
    private static final long SEED = 15;
    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;

    private final Random random = new Random(SEED);
    private final List<DatagramChannel> channels = new ArrayList<>();
    private final ByteBuffer received = ByteBuffer.allocateDirect(65_507);
    private DatagramChannel receiver;
    private ReceiveBatch batch;

    @BeforeEach
    void link() throws Exception {
        assumeTrue(NativeLibrary.isAvailable());
        listen(StandardProtocolFamily.INET, "127.0.0.1");
    }

    @AfterEach
    void close() {
        CloseHelper.quietCloseAll(channels);
    }

    private void listen(final StandardProtocolFamily family, final String host) throws IOException {
        receiver = DatagramChannel.open(family).bind(new InetSocketAddress(host, 0));
        channels.add(receiver);
        batch = ReceiveBatch.open(receiver);
    }

    @ParameterizedTest
    @CsvSource({"INET, 0.0.0.0", "INET6, ::"})
    void shouldAnswerFromTheAddressThatTheClientHasUsed(final StandardProtocolFamily family, final String wildcard)
            throws Exception {
        listen(family, wildcard);
        final InetSocketAddress second =
                new InetSocketAddress("127.0.0.2", receiver.socket().getLocalPort());
        final DatagramChannel client = DatagramChannel.open(StandardProtocolFamily.INET);
        channels.add(client);
        client.send(ByteBuffer.allocate(8), second);
        Turns.until(() -> batch.fill() != null);
        assertEquals(second.getAddress(), batch.local());
        new SegmentedSocket(receiver).send(received.limit(5), new Destination(batch.source(), batch.local()));
        assertEquals(second, client.receive(received.clear()));
        assertEquals(5, received.position());
    }

    private DatagramChannel connect() throws IOException {
        channels.add(DatagramChannel.open().connect(receiver.getLocalAddress()));
        return channels.getLast();
    }

    private ByteBuffer send(final DatagramChannel sender, final int length, final int segmentLength) throws Exception {
        final ByteBuffer sent = ByteBuffer.allocate(length);
        random.nextBytes(sent.array());
        RawSocketOption.set(sender, SOL_UDP, UDP_SEGMENT, segmentLength);
        sender.write(sent);
        return sent;
    }

    private InetSocketAddress receive() {
        while (!batch.hasWaiting() && !Thread.currentThread().isInterrupted()) {
            batch.fill();
        }
        received.clear().put(0, batch.bytes(), batch.offset(), batch.length()).limit(batch.length());
        final InetSocketAddress source = batch.source();
        batch.remove(1);
        return source;
    }

    @Test
    void shouldReturnTheRunsOfSeveralSendersAfterOneCall() throws Exception {
        final List<DatagramChannel> senders = List.of(connect(), connect());
        for (int i = 0; i <= ReceiveBatch.SLOT_COUNT; i++) {
            send(senders.get(i % 2), 3 * 100 + 1 + i, 100);
        }
        batch.fill(); // loopback delivers within the call that sends
        for (int i = 0; i < ReceiveBatch.SLOT_COUNT; i++) {
            assertEquals(senders.get(i % 2).getLocalAddress(), batch.source());
            assertEquals(List.of(3, 100), List.of(batch.count(), batch.length()));
            batch.remove(3);
            assertEquals(List.of(1, 1 + i), List.of(batch.count(), batch.length()));
            batch.remove(1);
        }
        assertFalse(batch.hasWaiting());
        assertEquals(senders.getFirst().getLocalAddress(), batch.fill());
    }

    @ParameterizedTest
    @CsvSource({"INET, 127.0.0.1", "INET6, 127.0.0.1", "INET6, ::1"})
    void shouldKeepSourceOrderAndLengthOfAllDatagrams(final StandardProtocolFamily family, final String host)
            throws Exception {
        assumeTrue(family == StandardProtocolFamily.INET
                || NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null);
        listen(family, host);
        final List<DatagramChannel> senders = List.of(connect(), connect());
        for (int round = 0; round < 300; round++) {
            final DatagramChannel sender = senders.get(random.nextInt(2));
            final int segmentLength = 1 + random.nextInt(1_472);
            final int length =
                    segmentLength * (round % 44) + (round % 3 == 0 ? segmentLength : 1 + random.nextInt(segmentLength));
            final ByteBuffer sent = send(sender, length, segmentLength);
            for (int offset = 0; offset < length; offset += segmentLength) {
                assertEquals(offset > 0, batch.hasWaiting(), "one system call for all");
                assertEquals(sender.getLocalAddress(), receive());
                assertEquals(sent.slice(offset, Math.min(segmentLength, length - offset)), received, "seed=" + SEED);
            }
            assertNull(batch.fill());
        }
    }

    @Test
    void shouldReturnAnEmptyDatagramAndTheLongestOne() throws Exception {
        final DatagramChannel sender = connect();
        receiver.send(ByteBuffer.allocate(0), receiver.getLocalAddress()); // a connected channel would send nothing
        final ByteBuffer sent = send(sender, 65_507, 0);
        assertEquals(receiver.getLocalAddress(), receive());
        assertEquals(0, received.remaining());
        receive();
        assertEquals(sent.slice(0, received.capacity()), received);
        assertFalse(batch.hasWaiting());
    }

    @Test
    void shouldNotReadTheSocketThatReusesTheDescriptor() throws Exception {
        final ReceiveBatch closed = batch;
        receiver.close();
        listen(StandardProtocolFamily.INET, "127.0.0.1");
        send(connect(), 1, 0);
        assertNull(closed.fill());
    }

    @Test
    void shouldNotOpenIfTheSystemRefusesTheOption() throws Exception {
        receiver.close();
        assertNull(ReceiveBatch.open(receiver));
    }

    @Test
    void shouldAllocateNothingForADatagram() throws Exception {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final DatagramChannel sender = connect();
        boolean isFree = false;
        for (int round = 0; round < 100 && !isFree; round++) {
            send(sender, 200, 100);
            final long before = threads.getCurrentThreadAllocatedBytes();
            receive();
            receive();
            isFree = threads.getCurrentThreadAllocatedBytes() == before;
        }
        assertTrue(isFree);
    }
}
