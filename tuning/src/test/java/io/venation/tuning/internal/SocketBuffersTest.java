package io.venation.tuning.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class SocketBuffersTest {
    @Test
    void shouldGrantASmallBufferInFull() {
        assertEquals(65_536, SocketBuffers.grantedReceiveBytes(65_536));
    }

    @Test
    void shouldGrantNoMoreThanTheSystemsLimit() throws IOException {
        final Path file = Path.of("/proc/sys/net/core/rmem_max");
        Assumptions.assumeTrue(Files.isReadable(file), "skipped: this system has no " + file);
        final byte[] text = new byte[32]; // a file in /proc/sys returns its content to the first read only
        final int length;
        try (InputStream in = Files.newInputStream(file)) {
            length = in.read(text);
        }
        final long limit = Long.parseLong(new String(text, 0, length, StandardCharsets.US_ASCII).strip());
        final int receiveBytes = SocketBuffers.grantedReceiveBytes(1 << 30);
        assertTrue(receiveBytes <= limit, "receiveBytes=" + receiveBytes + " limit=" + limit);
    }

    @Test
    void shouldRejectAWishForNothing() {
        assertThrows(IllegalArgumentException.class, () -> SocketBuffers.grantedReceiveBytes(0));
        assertThrows(IllegalArgumentException.class, () -> SocketBuffers.grantedReceiveBytes(-1));
    }
}
