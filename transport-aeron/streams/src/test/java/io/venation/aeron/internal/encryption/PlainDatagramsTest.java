package io.venation.aeron.internal.encryption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.venation.aeron.internal.socket.ReceiveBatch;
import io.venation.nativehash.internal.NativeLibrary;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends four frames, of which the third differs in one way. */
final class PlainDatagramsTest {
    private static final int LENGTH = 64;

    @ParameterizedTest
    @CsvSource({
        "nothing, 4",
        "source, 2 1 1",
        "session, 2 1 1",
        "stream, 2 1 1",
        "term, 2 1 1",
        "offset, 2 1 1",
        "version, 2 1 1",
        "padding, 2 1 1",
        "trimmed, 2 1 1",
        "heartbeat, 2 1 1",
        "repair, 1 1 1 1",
        "capacity, 3 1",
        "filler, 3 1"
    })
    void shouldMergeOnlyWholeFramesThatContinueAStream(final String difference, final String counts)
            throws IOException {
        assumeTrue(NativeLibrary.isAvailable());
        try (DatagramChannel receiver =
                        DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                DatagramChannel sender = DatagramChannel.open();
                DatagramChannel stranger = DatagramChannel.open()) {
            final ReceiveBatch batch = ReceiveBatch.open(receiver);
            final ByteBuffer sent = ByteBuffer.allocate(4 * LENGTH);
            for (int i = 0; i < 4; i++) {
                final ByteBuffer datagram = frame(i, i == 2 ? difference : "");
                sent.put(datagram.slice(0, i == 2 && difference.equals("filler") ? LENGTH / 2 : LENGTH));
                (i == 2 && difference.equals("source") ? stranger : sender).send(datagram, receiver.getLocalAddress());
            }
            final PlainDatagrams plain = new PlainDatagrams(null, (_, _) -> !difference.equals("repair"));
            batch.fill(); // loopback delivers within the call that sends
            while (batch.hasWaiting()) {
                batch.remove(plain.add(batch, plain.room(batch)));
            }
            final ByteBuffer buffer = ByteBuffer.allocate(4 * LENGTH - (difference.equals("capacity") ? 1 : 0));
            final ByteBuffer received = ByteBuffer.allocate(4 * LENGTH);
            final List<String> taken = new ArrayList<>();
            while (!plain.isEmpty()) {
                plain.take(buffer);
                received.put(buffer.flip());
                taken.add(Integer.toString(plain.takenCount()));
            }
            assertEquals(counts, String.join(" ", taken));
            assertEquals(sent.flip(), received.flip());
        }
    }

    private static ByteBuffer frame(final int index, final String difference) {
        final ByteBuffer bytes = ByteBuffer.allocate(LENGTH);
        final DataHeaderFlyweight frame = new DataHeaderFlyweight(bytes);
        frame.termOffset(index * LENGTH)
                .headerType(HeaderFlyweight.HDR_TYPE_DATA)
                .frameLength(LENGTH - index);
        switch (difference) {
            case "session" -> frame.sessionId(1);
            case "stream" -> frame.streamId(1);
            case "term" -> frame.termId(1);
            case "offset" -> frame.termOffset(8 * LENGTH);
            case "version" -> frame.version((short) 1);
            case "padding" -> frame.headerType(HeaderFlyweight.HDR_TYPE_PAD);
            case "trimmed" -> frame.frameLength(2 * LENGTH);
            case "heartbeat" -> frame.frameLength(0);
            case "filler" -> frame.frameLength(LENGTH / 2);
            default -> {}
        }
        return bytes;
    }
}
