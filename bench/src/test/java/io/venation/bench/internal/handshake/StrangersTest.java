package io.venation.bench.internal.handshake;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/** Lets the thread that opens the connections fail. */
final class StrangersTest {
    @Test
    void shouldReportAStrangerThatCannotConnect() throws IOException, InterruptedException {
        try (Socket deaf = new Socket()) {
            deaf.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            final Strangers strangers = new Strangers((InetSocketAddress) deaf.getLocalSocketAddress(), 2, 0, false);
            for (final Thread thread : Thread.getAllStackTraces().keySet()) {
                if (thread.getName().equals("strangers")) {
                    thread.join();
                }
            }
            final CommandFailure failure = assertThrows(CommandFailure.class, strangers::close);
            assertTrue(failure.getMessage().startsWith("stranger 1 cannot connect"), failure::getMessage);
        }
    }
}
