package io.venation.aeron.internal.path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.security.internal.TunnelEnd;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class TunnelTest {
    private static final long SEED = 443;

    private final Queue<ByteBuffer> expected = new ArrayDeque<>();
    private final TunnelInput input =
            new TunnelInput(datagram -> assertEquals(expected.remove(), datagram.flip(), "seed=" + SEED));

    /** The reader is slow, so both rings fill up and wrap. */
    @Test
    void shouldCarryEachDatagramForWhichItHasRoom() throws Exception {
        final Random random = new Random(SEED);
        final Tunnel tunnel = new Tunnel();
        assertEquals(0, tunnel.room(32), "no connection");
        tunnel.open((message, end) -> input.add(
                new UnsafeBuffer(message), TunnelEnd.Output.OFFSET, end - TunnelEnd.Output.OFFSET, () -> true));
        final AtomicInteger fullCount = new AtomicInteger();
        try {
            for (int i = 0; i < 300; i++) {
                final byte[] datagram =
                        new byte[random.nextInt(32, i % 3 == 0 ? 1_500 : PathLayout.DATAGRAM_LIMIT + 1)];
                Turns.until(() -> tunnel.room(datagram.length) > 0, Turns.of(() -> {
                    fullCount.incrementAndGet();
                    input.poll();
                }));
                for (int room = tunnel.room(datagram.length); room > 0; room--) {
                    datagram[random.nextInt(datagram.length)] = (byte) random.nextInt();
                    expected.add(ByteBuffer.wrap(datagram.clone()));
                    tunnel.add(new UnsafeBuffer(datagram), 0, datagram.length);
                }
                tunnel.flush();
            }
            Turns.until(expected::isEmpty, Turns.of(input::poll));
        } finally {
            tunnel.close();
        }
        assertTrue(fullCount.get() > 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"01", "0200aa", "0100aa01", "0100aa0300bbcc", "ffff"})
    void shouldRefuseLengthsThatDoNotAddUp(final String hex) {
        final byte[] message = HexFormat.of().parseHex(hex);
        assertThrows(IOException.class, () -> input.add(new UnsafeBuffer(message), 0, message.length, () -> true));
        assertEquals(0, input.poll());
    }
}
