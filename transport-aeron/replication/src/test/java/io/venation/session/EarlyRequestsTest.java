package io.venation.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Passes messages to {@link EarlyRequests} that a hostile client could send. */
class EarlyRequestsTest {
    private final EarlyRequests requests = new EarlyRequests();

    private static byte[] copy(final int controlSessionId) {
        return EarlyRequests.encode(controlSessionId, request -> request.sessionId(controlSessionId + 1L));
    }

    private void add(final byte[] message) throws IOException {
        requests.add(new UnsafeBuffer(message), message.length);
    }

    @Test
    void shouldReturnACopyOnce() throws IOException {
        final String documented = "1f00010010000100" + "00".repeat(6) + "08" + "00".repeat(24) + "07000000";
        assertEquals(documented, HexFormat.of().formatHex(copy(7)));
        add(copy(7));
        assertNull(requests.take(6));
        assertEquals(8, requests.take(7).sessionId());
        assertNull(requests.take(7));
    }

    @Test
    void shouldRefuseOtherLengthsAndHeaders() {
        final byte[] genuine = copy(7);
        for (int length = 8; length < 2 * genuine.length; length++) {
            final byte[] message = Arrays.copyOf(genuine, length);
            if (length != genuine.length) {
                assertThrows(IOException.class, () -> add(message));
                message[0] = (byte) Math.min(length - 12, 30); // a block that is too short for its fields
                assertThrows(IOException.class, () -> add(message));
            }
        }
        for (int i = 0; i < 6; i++) {
            final byte[] message = genuine.clone();
            message[i]++;
            assertThrows(IOException.class, () -> add(message));
        }
        assertNull(requests.take(7));
    }

    @Test
    void shouldForgetCopiesAboveTheLimit() throws IOException {
        for (int i = 0; i <= EarlyRequests.LIMIT; i++) {
            add(copy(i));
        }
        assertNull(requests.take(0));
        assertNotNull(requests.take(EarlyRequests.LIMIT));
    }
}
