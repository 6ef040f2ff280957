package io.venation.security.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostAddressesTest {
    @ParameterizedTest
    @CsvSource({
        "site-b.example:40914, site-b.example, 40914",
        "10.0.0.1:0, 10.0.0.1, 0",
        "[fd00::1]:65535, fd00::1, 65535",
        "[fe80::1%eth0]:7, fe80::1%eth0, 7",
        "::1:7, ::1, 7",
        "0:0:0:0:0:0:0:1:7, 0:0:0:0:0:0:0:1, 7"
    })
    void shouldParseAndPrintAnAddress(final String text, final String host, final int port) {
        final InetSocketAddress address = InetSocketAddress.createUnresolved(host, port);
        assertEquals(address, HostAddresses.parse(text));
        assertEquals(address, HostAddresses.parse(HostAddresses.text(host, port)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a",
                ":7",
                "a:",
                "a:65536",
                "a:-1",
                "a:+7",
                "a b:7",
                "a|mtu=32:7",
                "[::1:7",
                "::1",
                "a:7:7",
                "dir/a:7"
            })
    void shouldFindNoAddress(final String text) {
        assertNull(HostAddresses.find(text));
    }

    @Test
    void shouldRefuseLinkLocalIpv6() {
        final String message = assertThrows(IOException.class, () -> HostAddresses.resolve("fe80::1"))
                .getMessage();
        assertTrue(message.contains("link-local"), message);
    }
}
