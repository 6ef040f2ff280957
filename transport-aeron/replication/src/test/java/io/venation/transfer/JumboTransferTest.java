package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.MemoryFolder;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LineOptions;
import io.venation.aeron.NatGateway;
import io.venation.aeron.VerifyPool;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.hashing.Kernels;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends a file with the MTU of Ethernet on a path with jumbo frames. */
@Timeout(60)
final class JumboTransferTest {
    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    @AfterEach
    void restore() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldGrowDatagramsUnlessTheUserHasChosenTheirLength(final boolean isDefault) throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
        final byte[] content = new byte[12_000_000];
        new Random(9_000).nextBytes(content);
        Arrays.fill(content, 5_000_000, 5_020_000, (byte) 0); // fragments that end with zeros stay alone
        final Path file = Files.write(folder.resolve("file"), content);
        final int port = FreePort.find();
        final ReceiveOptions options = new ReceiveOptions(
                new ReceiveOptions.Inbox(Files.createDirectory(folder.resolve("inbox"))), _ -> true, "", null, _ -> {});
        try (NatGateway gateway = new NatGateway(port);
                EmbeddedDriver driver =
                        EmbeddedDriver.launch(LineOptions.ofProperties(), EmbeddedDriver.LINE_SILENCE_NS)) {
            gateway.mtu(9_000);
            final SessionContext context = SessionContext.of(driver.aeron(), Kernels.select());
            final SessionEndpoint chosen = SessionEndpoint.to("127.0.0.1", gateway.port(), 1_440, 100, 0);
            final SessionEndpoint endpoint = new SessionEndpoint(
                    chosen.name(),
                    chosen.address(),
                    null,
                    chosen.frameChannel() + (isDefault ? "|" + NetworkPaths.GROWTH_PARAMETER + "=true" : ""),
                    chosen.controlChannel(),
                    chosen.replyChannel());
            try (ReceiveAgent receiver = new ReceiveAgent(
                            context, SessionEndpoint.at("127.0.0.1", port), options, new VerifyPool(1));
                    SendAgent sender =
                            new SendAgent(context, endpoint, new TransferSource.Files(file), TestLink.SUITE)) {
                Turns.until(() -> sender.summary() != null, receiver, sender);
            }
            final long meanLength = gateway.toServerBytes.get() / gateway.toServerCount.get();
            assertEquals(isDefault, meanLength > 2_000, "mean length: " + meanLength);
        }
        assertArrayEquals(content, Files.readAllBytes(folder.resolve("inbox/file")));
    }
}
